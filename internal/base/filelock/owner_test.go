package filelock

import (
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyTheFileOfADeadOwnerIsAbandoned(t *testing.T) {
	for name, c := range map[string]struct {
		end       func(*os.File)
		abandoned bool
	}{
		"running":  {end: func(*os.File) {}},
		"disowned": {end: Disown},
		"killed":   {end: func(f *os.File) { _ = f.Close() }, abandoned: true},
		"foreign": {end: func(f *os.File) {
			_, _ = f.WriteString("the user's text\n")
			_ = f.Close()
		}},
	} {
		f, err := Own(filepath.Join(t.TempDir(), "lock"))
		if err != nil {
			t.Fatal(err)
		}
		c.end(f)
		if got := IsAbandoned(f.Name()); got != c.abandoned {
			t.Errorf("%s: IsAbandoned = %v, want %v", name, got, c.abandoned)
		}
		_ = f.Close()
	}
}
