package gitexport_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
)

const password = "hush.hush-42"

// quote stores a ConfigMap whose recorded command line is text.
func (s *source) quote(name, text string) {
	s.t.Helper()
	s.write(sqlstore.Op{
		Type: sqlstore.OpPut, Key: "/registry/configmaps/default/" + name,
		Value:  fmt.Appendf(nil, `{"metadata":{"annotations":{"kubernetes.io/change-cause":%q}}}`, text),
		Object: sqlstore.ObjectRef{Resource: "configmaps", Namespace: "default", Name: name, UID: name},
	})
}

// forgetSecret deletes the Secret, and compacts the history until no row has it.
func (s *source) forgetSecret() {
	s.t.Helper()
	s.delete("secrets/default/s")
	s.put("configmaps", "default", "other", "1")
	s.apply(&sqlstore.Command{Compact: &sqlstore.Compact{Revision: s.Revision()}})
	check(s.t, s.WithWriter(s.t.Context(), func(ctx context.Context, db *sqlx.Conn) error {
		_, err := db.ExecContext(ctx, `DELETE FROM kv WHERE key GLOB '/registry/secrets/*'`)
		return err
	}))
}

func TestContinuedExportKeepsValuesHidden(t *testing.T) {
	for name, c := range map[string]struct {
		first         string
		before, after func(*source) // the compaction
		want          string
	}{
		"unchanged": {first: "login " + password + " failed", want: "login (hidden) failed"},
		"twice":     {first: password + " and\n" + password, want: "(hidden) and"},
		"alone":     {first: password, want: "(hidden)"},
		"quoted again": {
			first: "login " + password + " failed",
			after: func(s *source) {
				s.request.Command = "echo " + password
				s.quote("b", "retry with "+password)
				s.quote("a", "gave up on "+password)
			},
			want: "gave up on (hidden)",
		},
		"reworded in the compacted history": {
			first:  "login " + password + " failed",
			before: func(s *source) { s.quote("a", "retry with "+password) },
			after:  func(s *source) { s.quote("a", "gave up on "+password) },
			want:   "change-cause: (hidden)",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSource(t, 1)
			dir := t.TempDir()
			s.put("secrets", "default", "s", map[string][]byte{"password": []byte(password)})
			s.quote("a", c.first)
			s.export(dir)
			if c.before != nil {
				c.before(s)
			}
			s.forgetSecret()
			if c.after != nil {
				c.after(s)
			}
			s.export(dir)
			head := runGit(t, dir, "rev-parse", "HEAD")
			s.export(dir)
			if runGit(t, dir, "rev-parse", "HEAD") != head {
				t.Error("an export without new revisions added a commit")
			}
			if log := runGit(t, dir, "log", "-p"); strings.Contains(log, password) {
				t.Errorf("git log has the password:\n%s", log)
			}
			if got := contents(t, dir)["default/configmaps/a.yaml"]; !strings.Contains(got, c.want) {
				t.Errorf("want %q in:\n%s", c.want, got)
			}
		})
	}
}

func TestCompactionChangesNoMessageOfAContinuedExport(t *testing.T) {
	s := newSource(t, 1)
	dir := t.TempDir()
	s.put("secrets", "default", "s", map[string][]byte{"password": []byte(password)})
	s.quote("a", "harmless")
	s.export(dir)
	s.quote("b", "never exported "+password)
	s.forgetSecret()
	s.export(dir)
	s.quote("b", "harmless too")
	s.export(dir)
	files := contents(t, dir)
	if log := runGit(t, dir, "log", "-p"); strings.Contains(log, password) || strings.Count(log, "as it was") != 2 {
		t.Errorf("want no password, and one baseline after the first:\n%s", log)
	}
	if !strings.Contains(files["default/configmaps/a.yaml"], "harmless") ||
		!strings.Contains(files["default/configmaps/b.yaml"], "harmless too") {
		t.Errorf("a harmless message is hidden: %q", files)
	}
}

func TestContinuedExportKeepsCopiesHidden(t *testing.T) {
	for name, text := range map[string]string{
		"alone":     password,
		"in a file": "user app\nlogin " + password + "\n",
		"in JSON":   `{"login": "` + password + `", "port": 1}`,
	} {
		t.Run(name, func(t *testing.T) {
			s := newSource(t, 1)
			dir := t.TempDir()
			s.put("secrets", "default", "s", map[string][]byte{"password": []byte(password)})
			s.put("configmaps", "default", "a", map[string]string{"copy": text, "color": "dark-blue"})
			s.export(dir)
			s.forgetSecret()
			for _, color := range []string{"light-blue", "dark-green"} {
				s.put("configmaps", "default", "a", map[string]string{"copy": text, "color": color})
				s.export(dir)
				if got := contents(t, dir)["default/configmaps/a.yaml"]; !strings.Contains(got, color) {
					t.Errorf("want %q in:\n%s", color, got)
				}
			}
			if log := runGit(t, dir, "log", "-p"); strings.Contains(log, password) {
				t.Errorf("git log has the password:\n%s", log)
			}
		})
	}
}
