//go:build linux

package class

import (
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestPlainRestartKeepsSignOnAndClassSize(t *testing.T) {
	h := newHub(t, "--user-header", "X-User", "--trusted-proxy", "127.0.0.1", "--max-students", "1").start()
	h.teacher.must("teacher/roster", []byte("Name,Login\nAda,al\n"))
	check(t, os.Mkdir(filepath.Join(h.dir, "restored"), 0o700))
	backup := h.teacher.must("teacher/backup", nil)
	check(t, os.WriteFile(filepath.Join(h.dir, "restored", "class.db"), []byte(backup), 0o600))
	h.stop(syscall.SIGKILL)

	for _, dir := range []string{h.dir, filepath.Join(h.dir, "restored")} {
		h.dir = dir
		h.args = []string{"class", "serve", "--port", "0"}
		h.start()
		request, err := http.NewRequest(http.MethodGet, h.url+"api/me", nil)
		check(t, err)
		request.Header.Set("X-User", "al")
		response, err := h.newClient().http.Do(request)
		check(t, err)
		check(t, response.Body.Close())
		if response.StatusCode != http.StatusOK {
			t.Errorf("the proxy's user gets %s", response.Status)
		}
		h.teacher.refused("teacher/roster", []byte("Name,Login\nGrace,gh\n"), "max-students")
		h.stop(syscall.SIGTERM)
	}
}
