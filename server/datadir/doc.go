// Package datadir operates on a data directory from outside the server: it reads, checks, copies and restores
// cluster.db, and writes the tables through which other processes send requests to a running server.
package datadir
