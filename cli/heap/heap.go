// Package heap postpones garbage collection until the heap has 32 MiB. Nearly everything that packages allocate while
// they are initialized stays live, and a command such as kubectl get ends soon afterwards, so collecting only delays it.
// The package imports almost nothing, so it is initialized early. Only package main may import it.
package heap

import (
	"os"
	"runtime"
	"runtime/debug"
)

// Go's smallest heap target is 4 MiB for each 100 percent.
const initialPercent, defaultPercent = 800, 100

func init() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(initialPercent)
	}
}

// Usual restores Go's default target after the next collection, unless a command has set its own by then.
func Usual() {
	if os.Getenv("GOGC") != "" {
		return
	}
	garbage := new(*int) // a small value without pointers could share its allocation with a live one
	runtime.AddCleanup(garbage, restore, defaultPercent)
}

func restore(percent int) {
	if chosen := debug.SetGCPercent(percent); chosen != initialPercent {
		debug.SetGCPercent(chosen)
	}
}
