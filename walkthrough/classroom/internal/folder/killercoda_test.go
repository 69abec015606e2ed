package folder

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyOtherJSONIsNoScenario(t *testing.T) {
	for text, isScenario := range map[string]bool{
		`{"details": {}}`: true, `{"backend": 1}`: true, "\ufeff{\"backend\": {}}": true, `{"details": {},}`: true,
		`{"schemaVersion": 2}`: false, `[1]`: false,
	} {
		for name, isIndex := range map[string]bool{"index.json": true, "a/b/Index.JSON": true, "my-index.json": false} {
			if got := HasScenario(map[string][]byte{name: []byte(text)}); got != (isScenario && isIndex) {
				t.Errorf("%s with %s: got %t", name, text, got)
			}
		}
	}
}

func TestLinksAndHiddenFoldersAreSearched(t *testing.T) {
	for text, want := range map[string]bool{`{"details": {}}`: true, `{"schemaVersion": 2}`: false} {
		hidden := t.TempDir()
		linked := t.TempDir()
		index := filepath.Join(hidden, ".a", "index.json")
		err := errors.Join(os.Mkdir(filepath.Dir(index), 0o700), os.WriteFile(index, []byte(text), 0o600),
			os.Symlink(index, filepath.Join(linked, "index.json")))
		if err != nil {
			t.Fatal(err)
		}
		if HidesScenario(hidden) != want || HidesScenario(linked) != want {
			t.Errorf("%s: hidden: %t, linked: %t", text, HidesScenario(hidden), HidesScenario(linked))
		}
	}
}
