package hub

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

func TestBackupOfARunningHub(t *testing.T) {
	c := newCourse(t)
	c.must("POST assignments/2/students/2/override", `{"points": 3, "maximum": 20}`)
	want := c.must("GET grades.csv", "")
	t.Chdir(t.TempDir())
	check(t, os.WriteFile("class.db", []byte(c.must("GET backup", "")), 0o600))
	if _, err := classdb.Open(c.File, nil); !strings.Contains(fmt.Sprint(err), "another program is using it") {
		t.Errorf("after the backup, a second hub got %v", err)
	}
	session(t, Config{}, func(restored *course) {
		if got := restored.must("GET grades.csv", ""); got != want || restored.key() != c.key() {
			t.Errorf("the backup has another key, or exports\n%s\nwant\n%s", got, want)
		}
	})
}

func TestBackupGetsNoOtherFilesJournal(t *testing.T) {
	c := newCourse(t).skipMarks()
	backup := c.must("GET backup", "")
	tx := c.db.SQLForTests().MustBegin()
	tx.MustExec(`UPDATE work SET home = zeroblob(5e6)`) // more than the cache holds, so SQLite writes to the file
	journal, err := os.ReadFile(c.File + "-journal")
	check(t, err)
	interrupted, err := os.ReadFile(c.File)
	check(t, err)
	check(t, tx.Rollback())

	t.Chdir(t.TempDir())
	files := map[string]string{"class.db": backup, "class.db-journal": string(journal)}
	for name, content := range files {
		check(t, os.WriteFile(name, []byte(content), 0o600))
	}
	if _, err := classdb.Open("class.db", nil); !strings.Contains(fmt.Sprint(err), "class.db-journal") {
		t.Fatalf("got %v, want an error that names the journal", err)
	}
	for name, want := range files {
		if got, _ := os.ReadFile(name); string(got) != want {
			t.Errorf("%s was changed", name)
		}
	}

	check(t, os.WriteFile("class.db", interrupted, 0o600))
	session(t, Config{}, func(recovered *course) {
		var got, want string
		const homes = `SELECT group_concat(hex(home)) FROM work`
		check(t, c.db.SQLForTests().Get(&want, homes))
		check(t, recovered.db.SQLForTests().Get(&got, homes))
		if got != want {
			t.Error("the journal did not roll back its own file")
		}
	})
}

func TestRenamedClassKeepsItsContainersBesideItsBackup(t *testing.T) {
	for name, isOpened := range map[string]bool{"new backup": false, "backup in use": true} {
		t.Run(name, func(t *testing.T) {
			c := newCourse(t).skipMarks()
			c.db.SQLForTests().MustExec(`UPDATE student SET container = 'unsaved'`)
			backup := c.must("GET backup", "")
			check(t, c.db.Close())
			aside := t.TempDir()
			check(t, os.Rename(c.File, filepath.Join(aside, "class.db")))
			check(t, os.WriteFile(c.File, []byte(backup), 0o600))
			if isOpened {
				restored, err := openWithoutEngine(t.Context(), c.Config)
				check(t, err)
				defer func() { check(t, restored.db.Close()) }()
			}
			t.Chdir(aside)
			session(t, Config{}, func(original *course) {
				if original.id != c.id {
					t.Errorf("the label of its containers changed from %s to %s", c.id, original.id)
				}
			})
		})
	}
}

func TestRestoreIsNoLostContainer(t *testing.T) {
	c := newCourse(t).skipMarks()
	check(t, c.db.Work.SetContainer(c.ada.ID, "running"))
	t.Chdir(t.TempDir())
	check(t, os.WriteFile("class.db", []byte(c.must("GET backup", "")), 0o600))
	session(t, Config{}, func(restored *course) {
		ada := restored.student(1)
		expect(t, restored.as(ada, "GET /api/view", ""), 200, `"times":1,"backup":true`)
		if left := restored.containers(); left != nil {
			t.Errorf("the backup claims the containers %q", left)
		}
		check(t, restored.db.Work.LoseContainer(ada.Pair(ada.workspace.State().Assignment)))
		expect(t, restored.as(ada, "GET /api/view", ""), 200, `"times":2,"backup":false`)
	})
}
