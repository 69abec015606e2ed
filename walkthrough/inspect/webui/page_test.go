package webui_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/golden/cluster"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/webui"
)

// served is a page of a running cluster, and a browser that has followed its link.
type served struct {
	t       *testing.T
	running *cluster.Cluster
	client  kubernetes.Interface
	config  *rest.Config
	url     string
	links   []string
	browser http.Client
}

// patience bounds every wait for what must come: a busy machine is slow.
const patience = 5 * time.Minute

func serve(t *testing.T, options ...func(*cluster.Config)) *served {
	t.Helper()
	dir := t.TempDir()
	config := cluster.DefaultConfig()
	config.DataDir, config.SecurePort, config.ContainerRuntime, config.Logger = dir, 0, "simulated", slog.New(slog.DiscardHandler)
	for _, option := range options {
		option(&config)
	}
	dir = config.DataDir
	running, err := cluster.Start(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		running.Stop()
		if err := datadir.Check(context.Background(), dir, io.Discard); err != nil {
			t.Error(err)
		}
	})
	restConfig, err := clientcmd.BuildConfigFromFlags("", filepath.Join(dir, "kubeconfig"))
	if err != nil {
		t.Fatal(err)
	}
	sql, err := datadir.OpenReadOnly(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { sql.Close() })
	s := &served{t: t, running: running, client: kubernetes.NewForConfigOrDie(restConfig), config: restConfig}
	s.awaitSchedulable(config.Nodes)
	ctx, cancel := context.WithCancel(t.Context())
	server := httptest.NewServer(webui.New(ctx, webui.Config{Store: running.Store(), SQL: sql, Kubeconfig: running.Kubeconfig(), Link: func(key string) { s.links = append(s.links, key) }}).Handler())
	t.Cleanup(func() { cancel(); server.Close() })
	s.url = server.URL
	s.browser.Jar, _ = cookiejar.New(nil)
	s.get("/?key=" + s.links[0])
	return s
}

// awaitSchedulable waits for what a pod needs and controllers create after Start: nodes and a service account.
func (s *served) awaitSchedulable(nodes int) {
	s.t.Helper()
	const query = `SELECT (SELECT count(*) FROM nodes WHERE status = 'Ready') = ?
		AND EXISTS (SELECT 1 FROM serviceaccounts WHERE namespace = 'default' AND name = 'default')`
	err := wait.PollUntilContextTimeout(s.t.Context(), 20*time.Millisecond, patience, true,
		func(ctx context.Context) (ready bool, err error) {
			err = s.running.Database().GetContext(ctx, &ready, query, nodes)
			return ready, err
		})
	if err != nil {
		s.t.Fatalf("wait for nodes and the default service account: %v", err)
	}
}

func (s *served) get(path string) string {
	s.t.Helper()
	answer, err := s.browser.Get(s.url + path)
	if err != nil {
		s.t.Fatal(err)
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		s.t.Fatal(err)
	}
	if answer.StatusCode != http.StatusOK {
		s.t.Fatalf("GET %s: %s: %s", path, answer.Status, text)
	}
	return string(text)
}

func (s *served) secret(name string) int64 {
	s.t.Helper()
	made, err := s.client.CoreV1().Secrets("default").Create(s.t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Name: name, Annotations: map[string]string{corev1.LastAppliedConfigAnnotation: "hushhush"}}, StringData: map[string]string{"password": "hushhush"},
	}, metav1.CreateOptions{})
	if err != nil {
		s.t.Fatal(err)
	}
	var revision int64
	fmt.Sscan(made.ResourceVersion, &revision)
	return revision
}

// A page of another origin, or under another name, and whoever has no link of this server's, learns nothing.
func TestOnlyWhoFollowedTheLinkIsLetIn(t *testing.T) {
	s := serve(t)
	ask := func(change func(*http.Request)) int {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.url+"/state?at=2&kind=pods", nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range s.browser.Jar.Cookies(req.URL) {
			req.AddCookie(c)
		}
		change(req)
		answer, err := http.DefaultTransport.RoundTrip(req)
		if err != nil {
			t.Fatal(err)
		}
		answer.Body.Close()
		return answer.StatusCode
	}
	for name, c := range map[string]struct {
		want   int
		change func(*http.Request)
	}{
		"the browser":    {200, func(*http.Request) {}},
		"no cookie":      {401, func(r *http.Request) { r.Header.Del("Cookie") }},
		"a used link":    {401, func(r *http.Request) { r.Header.Del("Cookie"); r.URL.Path, r.URL.RawQuery = "/", "key="+s.links[0] }},
		"the next link":  {303, func(r *http.Request) { r.Header.Del("Cookie"); r.URL.Path, r.URL.RawQuery = "/", "key="+s.links[1] }},
		"no link at all": {401, func(r *http.Request) { r.Header.Del("Cookie"); r.URL.Path, r.URL.RawQuery = "/", "key=" }},
		"a rebound name": {403, func(r *http.Request) { r.Host = "evil.example:80" }},
		"another origin": {403, func(r *http.Request) {
			r.Method = http.MethodPost
			r.URL.Path = "/sql"
			r.Header.Set("Sec-Fetch-Site", "cross-site")
		}},
		"another's origin": {403, func(r *http.Request) {
			r.Method = http.MethodPost
			r.URL.Path = "/sql"
			r.Header.Set("Origin", "http://evil.example")
		}},
	} {
		if got := ask(c.change); got != c.want {
			t.Errorf("%s: status %d, want %d", name, got, c.want)
		}
	}
}

// events reads a feed from a revision on.
func (s *served) events(after int64) (next func() chunk, end func()) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.url+"/feed", nil)
	if err != nil {
		s.t.Fatal(err)
	}
	req.Header.Set("Last-Event-ID", fmt.Sprint(after))
	answer, err := s.browser.Do(req)
	if err != nil {
		s.t.Fatal(err)
	}
	lines := bufio.NewScanner(answer.Body)
	lines.Buffer(nil, 1<<24)
	return func() (c chunk) {
		s.t.Helper()
		for lines.Scan() {
			if text, ok := strings.CutPrefix(lines.Text(), "data: "); ok {
				if err := json.Unmarshal([]byte(text), &c); err != nil {
					s.t.Fatal(err)
				}
				return c
			}
		}
		s.t.Fatal("the feed ended")
		return c
	}, func() { cancel(); answer.Body.Close() }
}

// becomeLongLived opens a watch, after which each of the client's writes is a command of its own.
func (s *served) becomeLongLived() {
	watch, err := s.client.CoreV1().ConfigMaps("default").Watch(s.t.Context(), metav1.ListOptions{})
	if err != nil {
		s.t.Fatal(err)
	}
	watch.Stop()
}

type chunk struct {
	First, Last int64
	Marks       string
	Whole       bool
	Server      string
	Commands    []struct {
		Revision int64
		Title    string
	}
}

// Who was away gets what happened since, with nothing missing and nothing twice.
func TestTheFeedGoesOnWithoutAGap(t *testing.T) {
	s := serve(t)
	s.becomeLongLived()
	next, end := s.events(0)
	all := next()
	if !all.Whole || int64(len(all.Marks)) != all.Last-all.First+1 {
		t.Fatalf("the first event has %d marks from revision %d to %d, whole: %t", len(all.Marks), all.First, all.Last, all.Whole)
	}
	marks := all.Marks
	for i := range 20 {
		revision := s.secret(fmt.Sprint("s", i))
		if i%5 == 4 { // the laptop sleeps
			end()
			next, end = s.events(all.Last)
		}
		for all.Last < revision {
			c := next()
			if c.Whole || c.First != all.Last+1 || int64(len(c.Marks)) != c.Last-c.First+1 {
				t.Fatalf("after revision %d came %d to %d with %d marks, whole: %t", all.Last, c.First, c.Last, len(c.Marks), c.Whole)
			}
			marks, all.Last = marks+c.Marks, c.Last
		}
	}
	end()
	next, end = s.events(0)
	defer end()
	if again := next(); !strings.HasPrefix(again.Marks, marks) || len(again.Commands) != 20 {
		t.Errorf("whoever comes now sees %d commands and other marks:\n%s\n%s", len(again.Commands), again.Marks, marks)
	}
	next, end = s.events(1 << 40) // of a cluster that was here before
	defer end()
	if !next().Whole {
		t.Error("a browser that knows another cluster goes on with it")
	}
}

// Nothing that the page or a saved one says holds the value of a Secret: neither of a new one nor of one that changes.
func TestASecretStaysOne(t *testing.T) {
	s := serve(t)
	s.becomeLongLived()
	made := s.secret("s")
	changed, err := s.client.CoreV1().Secrets("default").Patch(t.Context(), "s", types.MergePatchType, []byte(`{"stringData":{"password":"hushhush again"}}`), metav1.PatchOptions{})
	if err != nil {
		t.Fatal(err)
	}
	var patched int64
	fmt.Sscan(changed.ResourceVersion, &patched)
	next, end := s.events(0)
	for next().Last < patched {
	}
	end()
	said := map[string]string{"a saved page": s.get("/save"), "the state": s.get(fmt.Sprintf("/state?at=%d&kind=secrets", patched))}
	for what, origin := range map[string]int64{"new": made, "changed": patched} {
		said["the ripple: "+what] = s.get(fmt.Sprintf("/ripple?origin=%d", origin))
		var picture struct{ IDs []int64 }
		if err := json.Unmarshal([]byte(said["the ripple: "+what]), &picture); err != nil {
			t.Fatal(err)
		}
		row := s.get(fmt.Sprintf("/row?id=%d", picture.IDs[0]))
		if said["the row: "+what] = row; !strings.Contains(row, `"data.password"`) || !strings.Contains(row, `"(hidden)"]`) {
			t.Errorf("%s: the row does not say that there is a password: %s", what, row)
		}
	}
	for what, text := range said {
		if strings.Contains(text, "hushhush") || strings.Contains(text, "aHVzaGh1c2g") {
			t.Errorf("%s tells the password", what)
		}
	}
}

func TestQuestionsAreBounded(t *testing.T) {
	s := serve(t)
	ask := func(question string) string {
		answer, err := s.browser.Post(s.url+"/sql", "text/plain", strings.NewReader(question))
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		text, _ := io.ReadAll(answer.Body)
		return string(text)
	}
	const late = "longer than a second"
	for question, want := range map[string]string{
		"SELECT 1 AS one, NULL AS none": `{"columns":["one","none"],"rows":[["1","NULL"]],"more":false}`,
		"BEGIN":                         `{"columns":[],"rows":[],"more":false}`,
		"SELECT 1.0, -2.0, 0.5, 1e300":  `[["1.0","-2.0","0.5","1e+300"]]`,
		"BEGIN; SELECT 1 AS again":      `"again"`,
		"SELECT 1" + strings.Repeat(", zeroblob(4000000)", 400):                                        "401 columns",
		"SELECT zeroblob(4000000), zeroblob(4000000)":                                                  "too big",
		"WITH RECURSIVE n (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM n) SELECT n FROM n WHERE n < 5": late,
		"SELECT nonsense":                       "no such column: nonsense",
		"DELETE FROM kv":                        "readonly",
		"PRAGMA query_only = 0; DELETE FROM kv": "readonly",
		"ATTACH '/tmp/x' AS x":                  "too many attached databases",
		"SELECT zeroblob(100000000)":            "too big",
		"WITH RECURSIVE n (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM n) SELECT count(*) FROM n": late,
		"WITH RECURSIVE n (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM n) SELECT n FROM n":        `["1000"]],"more":true}`,
	} {
		text := ask(question)
		for tries := 0; want != late && strings.Contains(text, late) && tries < 100; tries++ { // a busy machine may need a second for any answer
			text = ask(question)
		}
		if !strings.Contains(text, want) {
			t.Errorf("%s\ngot  %.300s\nwant %s", question, text, want)
		}
	}
}

func TestWhatIsNotThereIsSaid(t *testing.T) {
	s := serve(t)
	for path, want := range map[string]string{
		"/state?at=9999999&kind=pods": "has not happened yet",
		"/state?at=2&kind=nonsense":   "unknown resource type",
		"/state?at=x&kind=pods":       "at must be a number",
		"/ripple?origin=9999999":      "has been compacted",
		"/row?id=9999999":             "has been compacted",
	} {
		answer, err := s.browser.Get(s.url + path)
		if err != nil {
			t.Fatal(err)
		}
		text, _ := io.ReadAll(answer.Body)
		answer.Body.Close()
		if answer.StatusCode < 400 || answer.StatusCode >= 500 || !strings.Contains(string(text), want) {
			t.Errorf("%s: %s: %s", path, answer.Status, text)
		}
	}
}

// The class sees the page without a link, gets kuberow and the teacher's files, and nothing else of this machine.
func TestTheClassLooksAndGetsFiles(t *testing.T) {
	s := serve(t)
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "lab.zip"), []byte("a lab"), 0o600); err != nil {
		t.Fatal(err)
	}
	var told bytes.Buffer
	l, err := webui.Listen(t.Context(), "127.0.0.1", 0, "--class-port")
	if err != nil {
		t.Fatal(err)
	}
	if err := webui.Class(t.Context(), l, webui.Config{Store: s.running.Store()}, dir, &told); err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`http://\S+/get/`).MatchString(told.String()) {
		t.Errorf("no link in %q", &told)
	}
	url := "http://" + l.Addr().String() + "/"
	get := func(path string) (int, string) {
		answer, err := http.Get(url + path)
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		text, _ := io.ReadAll(io.LimitReader(answer.Body, 1000))
		return answer.StatusCode, string(text)
	}
	for path, want := range map[string]string{"": "<title>kuberow", "get/": "/get/kuberow-" + runtime.GOOS + "-" + runtime.GOARCH + " && chmod +x kuberow", "get/lab.zip": "a lab", "state?at=2&kind=pods": `"revision":2`} {
		if code, text := get(path); code != http.StatusOK || !strings.Contains(text, want) {
			t.Errorf("GET /%s: %d %.200s", path, code, text)
		}
	}
	for _, path := range []string{"get/..%2f..%2fetc%2fpasswd", "get/nothing", "sql"} {
		if code, _ := get(path); code < 400 {
			t.Errorf("GET /%s: %d", path, code)
		}
	}
}
