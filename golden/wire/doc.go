// Package wire shows what a client and an API server say to each other. It is the proxy of kuberow wire and of
// package replay.
//
// A Proxy on loopback hands each Exchange to a Witness. The Screen is the Witness that prints:
//
//	client -> Proxy -> server
//	            |-> Exchange -> Block (lines) -> Screen
//
// Bytes pass as they arrive, even those of a watch, a shell in a pod or a compressed response. The Witness learns of
// them before the client has the last one, so that the client's own output follows (tap.go). A body of more than
// 8 MB is only counted.
package wire
