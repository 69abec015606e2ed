package gitexport_test

import (
	"encoding/json"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/gitexport"
)

// source is a cluster database without a server.
type source struct {
	*sqlstore.Store
	t       testing.TB
	request sqlstore.Request // of the following writes
}

func newSource(t testing.TB, clusterID int64) *source {
	t.Helper()
	options := sqlstore.Options{Path: filepath.Join(t.TempDir(), "cluster.db"), ClusterID: clusterID, NoSync: true}
	store, err := sqlstore.Open(t.Context(), options)
	check(t, err)
	t.Cleanup(func() { check(t, store.Close()) })
	return &source{store, t, sqlstore.Request{At: 1.7e18, User: "admin", Agent: "test", Verb: "update"}}
}

func (s *source) apply(cmd *sqlstore.Command) {
	s.t.Helper()
	tx, err := s.Begin(s.t.Context())
	check(s.t, err)
	defer tx.Rollback()
	cmd.Request = s.request
	if result := tx.Apply(tx.Applied()+1, cmd); result.Err != nil {
		s.t.Fatal(result.Err)
	}
	check(s.t, tx.Commit())
}

func (s *source) write(op sqlstore.Op) {
	s.t.Helper()
	s.apply(&sqlstore.Command{Txn: &sqlstore.Txn{Then: []sqlstore.Op{op}}})
}

// put stores an object with one field, data. The resource may have a group, as in deployments.apps.
func (s *source) put(resource, namespace, name string, data any) {
	s.t.Helper()
	value, err := json.Marshal(map[string]any{"metadata": map[string]any{"name": name}, "data": data})
	check(s.t, err)
	resource, group, _ := strings.Cut(resource, ".")
	s.write(sqlstore.Op{
		Type: sqlstore.OpPut, Value: value,
		Key:    "/registry/" + resource + "/" + strings.TrimPrefix(namespace+"/"+name, "/"),
		Object: sqlstore.ObjectRef{Group: group, Resource: resource, Namespace: namespace, Name: name, UID: name},
	})
}

func (s *source) delete(key string) {
	s.t.Helper()
	s.write(sqlstore.Op{Type: sqlstore.OpDelete, Key: "/registry/" + key})
}

func (s *source) export(dir string) {
	s.t.Helper()
	_, err := gitexport.Export(s.t.Context(), s.Reader(), dir, gitexport.Options{IncludeEvents: true})
	check(s.t, err)
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func runGit(t *testing.T, dir string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "git", "-C", dir, "-c", "user.name=me", "-c", "user.email=me@example.com",
		"-c", "maintenance.auto=false")
	cmd.Args = append(cmd.Args, args...)
	cmd.Env = append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_NOSYSTEM=1")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("git %q: %v\n%s", args, err, out)
	}
	return string(out)
}

func writeFile(t *testing.T, dir, name, content string) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o777))
	check(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o666))
}

// contents returns every regular file below dir.
func contents(t testing.TB, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	check(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(filepath.Join(dir, name))
		files[name] = string(content)
		return err
	}))
	return files
}

// wantClean checks that Git accepts the repository and that the working tree matches the newest commit.
func wantClean(t *testing.T, dir string) {
	t.Helper()
	runGit(t, dir, "fsck", "--strict")
	if status := runGit(t, dir, "status", "--porcelain"); status != "" {
		t.Errorf("git status:\n%s", status)
	}
}
