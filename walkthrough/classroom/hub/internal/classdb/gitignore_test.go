package classdb

import (
	"os"
	"testing"

	"github.com/go-git/go-billy/v5/osfs"
	"github.com/go-git/go-git/v5/plumbing/format/gitignore"
)

func TestGitIgnoresANewClass(t *testing.T) {
	t.Chdir(t.TempDir())
	check(t, os.WriteFile(".gitignore", []byte("answers"), 0o600))
	db, err := connect("class[1].db")
	check(t, err)
	check(t, db.Close())
	patterns, err := gitignore.ReadPatterns(osfs.New("."), nil)
	check(t, err)
	for name, want := range map[string]bool{
		"class[1].db": true, "class[1].db-journal": true, "answers": true, "class1.db": false, "lab.yaml": false,
	} {
		if got := gitignore.NewMatcher(patterns).Match([]string{name}, false); got != want {
			t.Errorf("%s is ignored: %v", name, got)
		}
	}
}
