package newcomer

import (
	"bufio"
	"crypto/sha256"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

// webUI is a running kuberow ui, and a client that has followed its link.
type webUI struct {
	t      *testing.T
	url    string
	client http.Client
	stop   func()
}

func (u user) openUI(line string) *webUI {
	u.t.Helper()
	terminal, stop := u.start(line)
	terminal.Until("the page is at http://127.0.0.1:")
	port, key, _ := strings.Cut(strings.TrimSpace(terminal.Until("\n")), "/")
	jar, err := cookiejar.New(nil)
	e2e.Must(u.t, err)
	ui := &webUI{t: u.t, url: "http://127.0.0.1:" + port, client: http.Client{Jar: jar, Timeout: patience}, stop: stop}
	ui.await("/", "each link works only once")
	ui.await("/"+key, "<title>kuberow</title>")
	return ui
}

func (ui *webUI) send(method, path, body string) string {
	ui.t.Helper()
	request, err := http.NewRequest(method, ui.url+path, strings.NewReader(body))
	e2e.Must(ui.t, err)
	response, err := ui.client.Do(request)
	e2e.Must(ui.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	e2e.Must(ui.t, err)
	return string(text)
}

func (ui *webUI) await(path, want string) {
	ui.t.Helper()
	eventually(ui.t, want, func() string { return ui.send(http.MethodGet, path, "") })
}

// table returns the page's state for a kind, at the revision that its feed reports.
func (ui *webUI) table(kind string) string {
	feed, err := ui.client.Get(ui.url + "/feed")
	if err != nil {
		return err.Error()
	}
	defer feed.Body.Close()
	for lines := bufio.NewScanner(feed.Body); lines.Scan(); {
		if revision, found := strings.CutPrefix(lines.Text(), "id: "); found {
			return ui.send(http.MethodGet, "/state?kind="+kind+"&at="+revision, "")
		}
	}
	return "the feed closed"
}

func (ui *webUI) awaitObject(kind, name string) {
	ui.t.Helper()
	eventually(ui.t, name, func() string { return ui.table(kind) })
}

func (u user) checksums() map[string][sha256.Size]byte {
	u.t.Helper()
	sums := map[string][sha256.Size]byte{}
	e2e.Must(u.t, filepath.WalkDir(u.home, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		sums[path] = sha256.Sum256(content)
		return err
	}))
	return sums
}

// inspect requires that the UI shows an object of the cluster at path, and that it changes and leaves no file.
func (u user) inspect(path, kind, name string) {
	u.t.Helper()
	before := u.checksums()
	ui := u.openUI("./kuberow ui " + path)
	ui.awaitObject(kind, name)
	ui.send(http.MethodPost, "/sql", "PRAGMA query_only = 0; CREATE TABLE mine (x)")
	eventually(u.t, name, func() string { return ui.send(http.MethodPost, "/sql", "SELECT name FROM "+kind) })
	ui.stop()
	if after := u.checksums(); !maps.Equal(before, after) {
		u.t.Errorf("kuberow ui %s changed files:\nbefore: %v\nafter: %v", path, before, after)
	}
}

func TestUIFollowsAClusterAndChangesNothing(t *testing.T) {
	u := newUser(t)
	_, stop := u.serve(serveLine)
	ui := u.openUI("./kuberow ui .")
	create := func(name string) {
		u.run("./kuberow kubectl create configmap "+name, "created")
		ui.awaitObject("configmaps", name)
	}
	create("before-restart")
	stop()

	_, stop = u.serve(serveLine)
	u.run("./kuberow kubectl delete configmap before-restart", "deleted")
	create("after-restart")
	if table := ui.table("configmaps"); strings.Contains(table, `"before-restart"`) {
		t.Errorf("a deleted object is listed: %s", table)
	}
	ui.await("/state?kind=pods&at=999999", "outside the history")
	stop()

	e2e.Must(t, os.RemoveAll(u.path(".kuberow")))
	_, stop = u.serve(serveLine)
	create("in-a-new-cluster")
	ui.stop()
	stop()

	u.run("./kuberow snapshot save backup.db", "SHA256")
	u.inspect(".kuberow", "configmaps", "in-a-new-cluster")
	u.inspect("backup.db", "configmaps", "in-a-new-cluster")
}

func TestReleasedFilesOpenInTheUI(t *testing.T) {
	u := newUser(t)
	e2e.Must(t, os.CopyFS(u.home, os.DirFS("../testdata/d44d064")))
	e2e.Must(t, u.command("gunzip import.db.gz").Run())
	u.inspect("import.db", "namespaces", "default")
	u.inspect("ada.handin", "namespaces", "kube-system")

	content, err := os.ReadFile(u.path("import.db"))
	e2e.Must(t, err)
	e2e.Must(t, os.WriteFile(u.path("damaged.db"), append(content, make([]byte, sha256.Size)...), 0o600))
	u.run("./kuberow ui damaged.db", "kuberow: damaged.db is damaged or truncated")
}

func TestReleasedViewsAreNotRead(t *testing.T) {
	u := newUser(t)
	e2e.Must(t, os.CopyFS(u.path(".kuberow"), os.DirFS("../testdata/d4a9d98")))
	e2e.Must(t, u.command("gunzip .kuberow/cluster.db.gz").Run())
	ui := u.openUI("./kuberow ui")
	defer ui.stop()
	query := func() string { return ui.send(http.MethodPost, "/sql", "SELECT phase FROM pods") }
	eventually(t, `["Running"]`, query)
	_, stop := u.serve(serveLine)
	defer stop()
	u.run("./kuberow kubectl create configmap later", "created")
	ui.awaitObject("configmaps", "later")
}

func TestUIFollowsAnOverwrittenSnapshot(t *testing.T) {
	u := newUser(t)
	for _, name := range []string{"monday", "tuesday"} {
		_, stop := u.serve(serveLine)
		u.run("./kuberow kubectl create configmap "+name, "created")
		e2e.Must(t, u.command("./kuberow snapshot save "+name+".db").Run())
		stop()
		e2e.Must(t, os.RemoveAll(u.path(".kuberow")))
	}
	ui := u.openUI("./kuberow ui monday.db")
	defer ui.stop()
	ui.awaitObject("configmaps", "monday")
	e2e.Must(t, u.command("cp tuesday.db monday.db").Run())
	ui.awaitObject("configmaps", "tuesday")
}

func TestUIRejectsOtherFiles(t *testing.T) {
	u := newUser(t)
	e2e.Must(t, os.WriteFile(u.path("notes.txt"), []byte("not a cluster\n"), 0o600))
	e2e.Must(t, os.WriteFile(u.path("empty.db"), nil, 0o600))
	before := u.checksums()
	u.run("./kuberow ui notes.txt", "kuberow: notes.txt is not a kuberow database")
	u.run("./kuberow ui empty.db", "kuberow: empty.db is not a kuberow database")
	u.run("./kuberow ui", "kuberow: .kuberow does not exist")
	if !maps.Equal(before, u.checksums()) {
		t.Error("kuberow ui changed files")
	}
}
