package dbfile

import (
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyAnAbandonedScratchIsRemoved(t *testing.T) {
	parent := t.TempDir()
	var all [3]*Scratch
	for i := range all {
		var err error
		if all[i], err = NewScratch(parent, ".copy-"); err != nil {
			t.Fatal(err)
		}
		defer all[i].Remove()
	}
	foreign := filepath.Join(parent, ".copy-1")
	if err := os.Mkdir(foreign, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := all[1].lock.Close(); err != nil { // as the end of its process would
		t.Fatal(err)
	}
	all[0].RemoveAbandoned()
	for dir, stays := range map[string]bool{all[0].Dir: true, all[1].Dir: false, all[2].Dir: true, foreign: true} {
		if _, err := os.Stat(dir); (err == nil) != stays {
			t.Errorf("%s: %v, want it to stay: %v", dir, err, stays)
		}
	}
}
