package killercoda

import (
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
)

// commit turns a folder into a repository.
func (u user) commit(dir string) {
	for _, command := range []string{"init", "add .", "-c user.name=a -c user.email=a@example.com commit -m a"} {
		git := exec.CommandContext(u.Context(), "git", strings.Fields(command)...)
		git.Dir = filepath.Join(u.home, dir)
		git.Env = append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull)
		u.check(git.Run())
	}
}

func TestRepositoryIsDownloadedOnceAndResumesOffline(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	u.commit("kiosk")
	git, err := exec.LookPath("git")
	u.check(err)
	backend := &cgi.Handler{
		Path: git, Args: []string{"http-backend"}, Env: []string{"GIT_PROJECT_ROOT=" + u.home, "GIT_HTTP_EXPORT_ALL=1"},
	}
	var downloads atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			downloads.Add(1)
		}
		backend.ServeHTTP(w, r)
	}))
	defer server.Close()
	from := "http://ada:hunter2@" + server.Listener.Addr().String() + "/kiosk"

	shell := u.open(from)
	shell.prompt()
	shell.enter("kuberow lesson next", "Step 1 of 2")
	shell.leave()
	if downloads.Load() != 1 {
		t.Errorf("got %d downloads", downloads.Load())
	}

	server.Close()
	shell = u.open(from)
	shell.prompt("using the copy from", "Resuming", "Step 1 of 2")
	shell.leave()
	printed := shell.Screen.String()
	for _, args := range [][]string{
		{"lesson", "test", from}, {"lesson", "test", from + "#a"}, {"lab", "test", from}, {"lab", "grade", from, "."},
	} {
		output := u.run(args...)
		u.want(output, "xxxxx@", "exit status 1")
		printed += output
	}
	if strings.Contains(printed, "hunter2") {
		t.Errorf("the password was printed:\n%s", printed)
	}
}

func TestLargeCourseIsRefusedWithItsOwnLimit(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	for i := range 129 { // git stores the content once
		u.write("kiosk/"+strings.Repeat("x", i+1), "")
		u.check(os.Truncate(filepath.Join(u.home, "kiosk", strings.Repeat("x", i+1)), 1<<20))
	}
	u.commit("kiosk")
	from := "file://" + u.home + "/kiosk"
	u.want(u.run("lesson", "test", from), "128 MB", "exit status 1")
	u.want(u.run("lab", "grade", from, "."), "128 MB", "exit status 1")
}
