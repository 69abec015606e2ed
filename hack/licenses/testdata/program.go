// This program links a third-party module.
package main

import _ "github.com/libp2p/go-yamux/v5"

func main() {}
