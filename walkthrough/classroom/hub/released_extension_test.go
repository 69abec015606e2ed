package hub

import (
	"os"
	"path/filepath"
	"testing"
)

// write.sh beside the class has the teacher's requests. That binary stored Extend all as a date for each assignment.
func TestReleasedClassWithExtensionsOpensWhole(t *testing.T) {
	const files = "../../../test/testdata/c6a243f9/files"
	packed, err := os.ReadFile(filepath.Join(files, "class.db.gz"))
	check(t, err)
	exported, err := os.ReadFile(filepath.Join(files, "grades.csv"))
	check(t, err)
	t.Chdir(t.TempDir())
	check(t, os.WriteFile("class.db", gunzip(t, packed), 0o600))
	check(t, os.WriteFile("released.db", gunzip(t, packed), 0o600))
	session(t, Config{}, func(c *course) {
		c.expectRowsOf("released.db")
		if got := c.must("GET grades.csv", ""); got != string(exported) {
			t.Errorf("the export is:\n%swant:\n%s", got, exported)
		}
	})
}
