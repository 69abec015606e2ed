// Package peer carries Raft's messages between members: HTTP over mutual TLS, one stream to each of the others.
//
// # Purpose
//
// A Transport sends what raftlog gives it; its Handler takes what other members send. Join makes a new member of an empty
// directory, with a token that works once.
//
// # Why this shape
//
//	POST /raft/messages   a body without an end, frame after frame (frame.go): one connection for as long as both live
//	POST /raft/snapshot   a message and the file that it speaks of
//	GET /raft/log         the gists of the newest entries, for the page that shows all logs side by side
//	GET /raft/leases/ID   a lease's remaining time, which only the leader knows
//	POST /raft/join       the one exchange without a certificate: a token for the cluster's keys and a copy of its file
//
// Raft repeats what is lost. So a queue that is full drops, a stream that breaks is opened again, and nothing here waits for a slow
// member or keeps anything for one that is away.
//
// # The hardest part
//
// Who may speak (identity.go). The cluster's CA also signs the certificates of users and nodes, and signing requests may ask for any name. So
// a member shows a certificate with an extension that no signing request gets, and its number stands there: it cannot speak for
// another one either.
//
// # What can be lost
//
// Any message, at any time. What must not be lost is in the log, on the disks of a majority.
package peer
