// Package wire shows what a client and an API server say to each other, keeps it in a file that people read, and compares
// another run with that file.
//
// Purpose: kuberow wire and kuberow replay, and the files of exchanges under golden, which are of the same kind. Why this shape: a
// Proxy on loopback hands each Exchange to a Witness; the Screen says it in lines, and a File has the same ones without bytes and times,
// so that reading it back is one parser:
//
//	client -> Proxy -> server
//	            |-> Exchange -> Block (lines) -> Screen
//	                                          -> File -> Difference
//
// Hardest part: to read along without being in the way. Bytes go on as they come, also those of a watch, a shell in a pod or a
// compressed answer; what they say is told before the client has the last of them, so that its own output follows (tap.go).
//
// What can be lost: bodies of more than 8 MB are counted, not read. A File is only ever added to, or written anew when --update says so.
package wire
