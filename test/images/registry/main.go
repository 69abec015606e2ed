// Command registry serves the stand-in images of the conformance tests, some of which always pull their image.
package main

import (
	"flag"
	"log"
	"net"
	"net/http"

	"kuberow/test/images"
)

func main() {
	source := flag.String("source", "", "directory of the k8s.io/kubernetes module")
	programs := flag.String("programs", "bin/e2e", "directory of the executables for the images")
	address := flag.String("listen", "127.0.0.1:0", "address to listen on")
	suite := flag.String("suite", "", "gateway for the images of Gateway API's tests")
	flag.Parse()
	var all []images.Image
	if *suite == "gateway" {
		all = images.Gateway(*programs)
	} else {
		all = images.Conformance(*source, *programs)
	}
	handler, err := images.Registry(all)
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
