// This program links a third-party module and a module of this repository.
package main

import (
	_ "a.kuberow/locale"
	_ "github.com/libp2p/go-yamux/v5"
)

func main() {}
