// Package heap raises the garbage collector's target while packages are initialized. Nearly everything allocated then
// stays live, so collecting it only delays the start. It imports almost nothing, so it is
// initialized early. Only package main may import it.
package heap

import (
	"os"
	"runtime/debug"
)

func init() { setUnlessConfigured(400) }

// Usual restores Go's default target.
func Usual() { setUnlessConfigured(100) }

func setUnlessConfigured(percent int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(percent)
	}
}
