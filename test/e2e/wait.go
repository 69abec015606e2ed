package e2e

import (
	"testing"
	"time"
)

// Timeout bounds a wait for something that must happen. It is long, because all tests may run at once.
const Timeout = 5 * time.Minute

// Must stops the test if there is an error.
func Must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Retry repeats try until it succeeds, and returns its last error after the timeout. It backs off, because many
// attempts start a process.
func Retry(timeout time.Duration, try func() error) error {
	deadline := time.Now().Add(timeout)
	for pause := 20 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		if err := try(); err == nil || time.Now().After(deadline) {
			return err
		}
		time.Sleep(pause)
	}
}
