package smoke

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

func TestQuickStartAndRestart(t *testing.T) {
	u := newUser(t)
	kill := u.serve()
	u.run("node-3", "kubectl", "get", "nodes")
	u.run("created", "kubectl", "create", "deployment", "web", "--image=busybox:1.37", "--", "httpd", "-f")
	u.run("condition met", "kubectl", "wait", "--for=condition=Available", "deployment/web", "--timeout=4m")
	u.run("web-", "kubectl", "exec", "deployment/web", "--", "hostname")
	u.run("replicaset-controller", "ripple")
	u.run("Running", "sql", "SELECT status FROM pods")
	u.run("", "snapshot", "save", "backup.db")
	u.run("", "snapshot", "restore", "backup.db", "--data-dir=restored")
	u.run("web-", "sql", "--data-dir=restored", "SELECT name FROM pods")
	u.run("", "export", "--git", "history")
	_, err := os.Stat(filepath.Join(u.home, "history", ".git", "HEAD"))
	e2e.Must(t, err)
	if out, err := u.command(serveArgs...).CombinedOutput(); err == nil || !strings.Contains(string(out), "another server") {
		t.Errorf("a second server: %v: %s", err, out)
	}
	// Windows has no time zone database that Go can read.
	u.run("created", "kubectl", "create", "cronjob", "tick", "--image=busybox", "--schedule=0 3 * * *", "--", "date")
	u.run("patched", "kubectl", "patch", "cronjob", "tick", "-p", `{"spec":{"timeZone":"Europe/Berlin"}}`)

	kill()
	u.serve()
	u.run("Europe/Berlin", "kubectl", "get", "cronjob", "tick")
	u.run("", "check")
}

func TestLabAfterItsShellExits(t *testing.T) {
	u := newUser(t)
	const dataDir = "--data-dir=repair-ada/.kuberow"
	u.run("repair-ada", "lab", "start", "repair", "--student=ada")
	u.run(".handin", "lab", "submit", dataDir)
	u.run("repair-ada", "lab", "start", "repair", "--student=ada")
}

func TestLesson(t *testing.T) {
	newUser(t).run("", "lesson", "test", "1")
}
