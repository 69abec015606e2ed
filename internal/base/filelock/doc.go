// Package filelock takes exclusive locks on files. Closing the file or exiting releases its lock.
package filelock
