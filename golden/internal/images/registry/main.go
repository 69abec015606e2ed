// Command registry serves the stand-in images of the conformance tests, some of which always pull their image.
package main

import (
	"flag"
	"log"
	"net"
	"net/http"

	"kuberow/golden/internal/images"
)

func main() {
	source := flag.String("source", "", "directory of the k8s.io/kubernetes module")
	programs := flag.String("programs", "bin/e2e", "directory of the executables for the images")
	address := flag.String("listen", "127.0.0.1:0", "address to listen on")
	flag.Parse()
	handler, err := images.Registry(images.Conformance(*source, *programs))
	if err != nil {
		log.Fatal(err)
	}
	listener, err := net.Listen("tcp", *address)
	if err != nil {
		log.Fatal(err)
	}
	log.Println("listening on", listener.Addr())
	log.Fatal(http.Serve(listener, handler))
}
