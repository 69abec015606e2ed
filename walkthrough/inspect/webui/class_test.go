package webui_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
	"kuberow/tables"
	"kuberow/walkthrough/inspect/webui"
)

// storeWith writes key-value pairs as an etcd client could, one command each. An empty value deletes the key.
func storeWith(t *testing.T, command string, pairs ...string) *sqlstore.Store {
	t.Helper()
	store := storetest.Open(t)
	install := func(ctx context.Context, db *sqlx.Conn) error { return tables.Install(ctx, db) }
	if err := store.WithWriter(t.Context(), install); err != nil {
		t.Fatal(err)
	}
	tx, err := store.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	request := sqlstore.Request{User: "admin", Agent: "kubectl", Command: command, Verb: "update"}
	pairs = append([]string{"/registry/namespaces/default", "{}"}, pairs...)
	for i := 0; i < len(pairs); i += 2 {
		op := sqlstore.Op{Type: sqlstore.OpPut, Key: pairs[i], Value: []byte(pairs[i+1])}
		if pairs[i+1] == "" {
			op = sqlstore.Op{Type: sqlstore.OpDelete, Key: pairs[i]}
		}
		write := &sqlstore.Command{Request: request, Txn: &sqlstore.Txn{Then: []sqlstore.Op{op}}}
		if result := tx.Apply(tx.Applied()+1, write); result.Err != nil {
			t.Error(result.Err)
		}
	}
	if err := tx.Commit(); err != nil {
		t.Fatal(err)
	}
	return store
}

// serveClass starts a class port on loopback and returns once its feed is up to date.
func serveClass(t *testing.T, store *sqlstore.Store, dir string) (s *served, feed string) {
	t.Helper()
	l, err := webui.Listen(t.Context(), "127.0.0.1", 0, "--class-port")
	if err != nil {
		t.Fatal(err)
	}
	if err := webui.Class(t.Context(), l, webui.Config{Store: store}, dir, io.Discard); err != nil {
		t.Fatal(err)
	}
	s = &served{t: t, url: "http://" + l.Addr().String()}
	next, end := s.events(0)
	defer end()
	return s, fmt.Sprint(next())
}

func (s *served) send(method, path, body string) (status int, text string) {
	s.t.Helper()
	req, err := http.NewRequestWithContext(s.t.Context(), method, s.url+path, strings.NewReader(body))
	if err != nil {
		s.t.Fatal(err)
	}
	response, err := s.browser.Do(req)
	if err != nil {
		s.t.Fatal(err)
	}
	defer response.Body.Close()
	raw, _ := io.ReadAll(response.Body) // the server may reset the connection after it rejects a request
	return response.StatusCode, string(raw)
}

func TestClassPortHidesSecrets(t *testing.T) {
	const plain = "planted-password-1" // 18 bytes, so a suffix leaves the start of its base64 unchanged
	encode := func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }
	secret := func(suffix string) string {
		applied := fmt.Sprintf(`{"kind":"Secret","stringData":{"password":%q}}`, plain+suffix)
		return fmt.Sprintf(`{"metadata":{"annotations":{"kubectl.kubernetes.io/last-applied-configuration":%q}},
			"kind":"Secret","data":{"password":%q,"user":"YQ=="}}`, applied, encode(plain+suffix))
	}
	const key, bundle = "/registry/secrets/default/db", "/registry/example.com/bundles/default/b"
	store := storeWith(t, "kubectl create secret generic db --from-literal=password="+plain,
		key, secret("a"), key, secret("b"), key, "",
		"/registry/secrets/default/raw", `"`+plain+`"`,
		"/registry/configmaps/default/c", `{"kind":"ConfigMap","metadata":{},"data":{"password":"visible"}}`,
		bundle, `{"metadata":{},"spec":`+secret("a")+`}`, bundle, `{"metadata":{},"spec":`+secret("b")+`}`,
		"/registry/apiextensions.k8s.io/customresourcedefinitions/bundles.example.com",
		`{"spec":{"group":"example.com","scope":"Namespaced","names":{"plural":"bundles"},"versions":[{"storage":true,
			"additionalPrinterColumns":[{"name":"Password","type":"string","jsonPath":".spec.data.password"}]}]}}`)
	dir := filepath.Dir(store.Path())
	if err := store.Backup(t.Context(), filepath.Join(dir, "backup")); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"secret.json": secret(""), "kubeconfig": "client-key-data: " + encode(plain), "Lab 1.md": "task",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s, feed := serveClass(t, store, dir)

	responses := map[string]string{"/feed": feed}
	get := func(format string, args ...any) {
		path := fmt.Sprintf(format, args...)
		status, text := s.send("GET", path, "")
		responses[path] = text
		if status >= 500 {
			t.Errorf("%s: %d %s", path, status, text)
		}
	}
	get("/")
	get("/save")
	get("/get/")
	_, responses["/sql"] = s.send("POST", "/sql", "SELECT value FROM kv")
	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		get("/get/%s", f.Name())
	}
	for n := range store.Revision() + 2 {
		get("/row?id=%d", n)
		get("/object?id=%d", n)
		get("/state?at=%d&kind=bundles.example.com", n)
		get("/ripple?origin=%d", n)
		get("/state?at=%d&kind=secrets", n)
		for other := range store.Revision() + 2 {
			get("/row?id=%d&beside=%d", n, other)
			get("/entry?index=%d&term=%d", n, other)
		}
	}
	for path, text := range responses {
		if strings.Contains(text, plain) || strings.Contains(text, encode(plain)) {
			t.Errorf("%s shows the Secret: %.300q", path, text)
		}
	}
	for path, want := range map[string]string{
		"/row?id=3":                            `["data.password","(hidden)","(hidden)"],["metadata.`,
		"/row?id=6&beside=2":                   `["data.password","(hidden)","visible"]`,
		"/entry?index=3&term=0":                "--from-literal (hidden)",
		"/object?id=3":                         "password: (hidden)",
		"/state?at=9&kind=bundles.example.com": `"(hidden)"]`,
		"/feed":                                "--from-literal (hidden)",
		"/save":                                "data.password",
		"/get/":                                `curl -o "Lab 1.md" ` + s.url + "/get/Lab%201.md",
		"/get/Lab 1.md":                        "task",
	} {
		if !strings.Contains(responses[path], want) {
			t.Errorf("%s: got %.500s, want %s", path, responses[path], want)
		}
	}
}

func TestSavedPageHidesPasswordsOutsideSecrets(t *testing.T) {
	const key = "/registry/deployments/default/web"
	deployment := func(password string) string {
		return fmt.Sprintf(`{"kind":"Deployment","metadata":{"name":"web"},"spec":{"template":{"spec":{"containers":[
			{"name":"c","env":[{"name":"DB_PASSWORD","value":%q},{"name":"URL","value":"postgres://u:%s@db"}]}]}}}}`,
			password, password)
	}
	store := storeWith(t, "kubectl set env deployment/web DB_PASSWORD=planted-1",
		key, deployment("planted-1"), key, deployment("planted-2"))
	s, _ := serveClass(t, store, t.TempDir())
	_, saved := s.send("GET", "/save", "")
	if i := strings.Index(saved, "planted-"); i >= 0 {
		t.Errorf("the saved page has a password: %s", saved[max(0, i-200):i+10])
	}
	if !strings.Contains(saved, "[DB_PASSWORD].value") {
		t.Error("the saved page does not show that the password has changed")
	}
	if _, live := s.send("GET", "/object?id=2", ""); !strings.Contains(live, "planted-") {
		t.Errorf("the live page hides the variable: %s", live)
	}
}
