package webui_test

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestTerminalCommandQuotesNames(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	const name = `a; echo $(echo b) 'c' "d"`
	s := serve(t)
	role := &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: name}}
	_, err := s.kubectl("kubectl create").RbacV1().ClusterRoles().Create(t.Context(), role, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	var id int64
	if err := s.running.Database().GetContext(t.Context(), &id, `SELECT id FROM live WHERE name = ?`, name); err != nil {
		t.Fatal(err)
	}
	b := open(t, s.url+"/?key="+s.links[len(s.links)-1])
	b.until(`feed.commands.length === 1`)
	b.do(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`go({ row: %d })`, id)))
	const button = `document.querySelector('#row [data-copy^="kuberow at"]')`
	b.until(`window.copied = ` + button + `?.dataset.copy`) // the panel follows the timeline, which may be playing
	command := b.ask(`window.copied`)
	out, err := exec.CommandContext(t.Context(), "sh", "-c", `kuberow() { printf '%s\n' "$@"; }; `+command).Output()
	if want := "\nget\nclusterroles/" + name + "\n-o\nyaml\n"; err != nil || !strings.HasSuffix(string(out), want) {
		t.Errorf("%s has the arguments %q: %v", command, out, err)
	}
}

func TestClassDownloads(t *testing.T) {
	path := filepath.Join(t.TempDir(), "task.txt")
	text := strings.Repeat("a long task\n", 10_000)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s, _ := serveClass(t, storeWith(t, "kubectl create"), filepath.Dir(path))
	for agent, curl := range map[string]string{"curl/8": "curl", "Mozilla/5.0 (Windows NT 10.0)": "curl.exe"} {
		req, err := http.NewRequestWithContext(t.Context(), "GET", s.url+"/get/", nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("User-Agent", agent)
		response, err := s.browser.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		list, err := io.ReadAll(response.Body)
		_ = response.Body.Close()
		want := fmt.Sprintf("\n%s -o \"task.txt\" %s/get/task.txt\n", curl, s.url)
		if err != nil || !strings.Contains(string(list), want) {
			t.Errorf("%s: got %s, %v; want %s", agent, list, err, want)
		}
	}
	if _, got := s.send("GET", "/get/task.txt", ""); got != text {
		t.Errorf("got %.100q", got)
	}
	if err := os.WriteFile(path, []byte(text+"kind: Secret\ndata: {a: eA==}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if status, _ := s.send("GET", "/get/task.txt", ""); status != http.StatusNotFound {
		t.Errorf("a file that gained a Secret is served with status %d", status)
	}
}
