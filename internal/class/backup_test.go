package class

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestBackupOfARunningHub(t *testing.T) {
	c := newCourse(t)
	c.must("POST assignments/2/students/2/override", `{"points": 3, "maximum": 20}`)
	want := c.must("GET grades.csv", "")
	t.Chdir(t.TempDir())
	check(t, os.WriteFile("class.db", []byte(c.must("GET backup", "")), 0o600))
	if _, err := openStore(c.File); !strings.Contains(fmt.Sprint(err), "another program is using it") {
		t.Errorf("after the backup, a second hub got %v", err)
	}
	session(t, Config{}, func(restored *course) {
		if got := restored.must("GET grades.csv", ""); got != want || restored.key != c.key {
			t.Errorf("the backup has another key, or exports\n%s\nwant\n%s", got, want)
		}
	})
}
