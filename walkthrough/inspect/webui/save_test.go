package webui_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/webui"
)

// savedAnswers are the responses in a saved page.
type savedAnswers struct {
	Feed          chunk
	Ripples, Rows map[int64]map[string]any
	YAML          map[int64]string
	Until         map[int64]int64
	States        map[string][]map[string]any
	StatesFrom    int64
	Omitted       []string
}

// savedPrefixes has the keys of each kind that a saved page must have.
var savedPrefixes = map[string]string{
	"pods": "pods", "deployments": "deployments", "replicasets": "replicasets", "services": "services/specs",
	"jobs": "jobs", "configmaps": "configmaps", "nodes": "minions", "events": "events",
	"statefulsets": "statefulsets", "daemonsets": "daemonsets", "persistentvolumeclaims": "persistentvolumeclaims",
}

// unlimited is more rows or bytes than any test saves.
const unlimited = 1 << 30

// saver is a page whose feed has read the whole store, and whose saving has no limits.
type saver struct {
	*served
	page  *webui.Page
	store *sqlstore.Store
}

func newSaver(t *testing.T, store *sqlstore.Store) *saver {
	t.Helper()
	p := webui.New(t.Context(), webui.Config{Store: store})
	p.LimitSave(unlimited, unlimited, time.Hour)
	return &saver{&served{t: t, url: listenWhenRead(t, p.Handler())}, p, store}
}

// listenWhenRead serves a page, and returns its URL after the first event of the feed.
func listenWhenRead(t testing.TB, handler http.Handler) string {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	feed, err := server.Client().Get(server.URL + "/feed")
	if err != nil {
		t.Fatal(err)
	}
	defer feed.Body.Close()
	for lines := bufio.NewScanner(feed.Body); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "id: ") {
			return server.URL
		}
	}
	t.Fatal("the feed ended")
	return ""
}

func (s *saver) save() (a savedAnswers) {
	s.t.Helper()
	_, text, _ := strings.Cut(s.get("/save"), "const SAVED = ")
	if err := json.NewDecoder(strings.NewReader(text)).Decode(&a); err != nil {
		s.t.Fatal(err)
	}
	return a
}

func (s *saver) response(format string, arguments ...any) (fields map[string]any) {
	s.t.Helper()
	if err := json.Unmarshal([]byte(s.get(fmt.Sprintf(format, arguments...))), &fields); err != nil {
		s.t.Fatal(err)
	}
	return fields
}

func (s *saver) numbers(query string, arguments ...any) (values []int64) {
	s.t.Helper()
	if err := s.store.Reader().SelectContext(s.t.Context(), &values, query, arguments...); err != nil {
		s.t.Fatal(err)
	}
	return values
}

func (s *saver) expectEqual(what string, got, want any) {
	s.t.Helper()
	if !reflect.DeepEqual(got, want) {
		s.t.Fatalf("%s:\n got %v\nwant %v", what, got, want)
	}
}

// compare checks a saved page against the routes that a browser uses, which run their own queries for each response.
// Whatever the page lacks, it must name.
func (s *saver) compare(a savedAnswers) {
	s.t.Helper()
	var omitted []string
	next, end := s.events(0)
	commands := next().Commands
	end()
	earlier := len(commands) - len(a.Feed.Commands)
	s.expectEqual("commands", a.Feed.Commands, commands[earlier:])
	if earlier > 0 {
		omitted = append(omitted, fmt.Sprint(earlier, " earlier command"))
	}
	unsaved := func(ids []int64) int {
		return len(slices.DeleteFunc(ids, func(id int64) bool { return a.Rows[id] != nil }))
	}
	if n := unsaved(s.failing(a.Feed.Last)); n > 0 {
		omitted = append(omitted, fmt.Sprint("the details of ", n, " failing object"))
	}
	rows := 0
	for _, c := range a.Feed.Commands {
		path := fmt.Sprint("/ripple?origin=", c.Revision)
		s.expectEqual(path, a.Ripples[c.Revision], s.response("%s", path))
		const query = `SELECT kv.id FROM kv JOIN request ON request.id = request_id WHERE origin = ?`
		rows += unsaved(s.numbers(query, c.Revision))
	}
	if rows > 0 {
		omitted = append(omitted, fmt.Sprint("the details of ", rows, " row"))
	}
	if n := unsaved(s.others(a.Feed.Last)); n > 0 {
		omitted = append(omitted, fmt.Sprint("the details of ", n, " other object"))
	}
	for id, row := range a.Rows {
		until := s.numbers(`SELECT coalesce(min(mod_revision), 0) FROM kv
			WHERE id > ?1 AND key = (SELECT key FROM kv WHERE id = ?1)`, id)
		s.expectEqual(fmt.Sprint("end of row ", id), a.Until[id], until[0])
		s.expectEqual(fmt.Sprint("row ", id), row, s.response("/row?id=%d", id))
		var object struct{ YAML string }
		if status, text := s.send("GET", fmt.Sprint("/object?id=", id), ""); status != http.StatusNotFound {
			s.expectEqual(text, json.Unmarshal([]byte(text), &object), nil)
		}
		s.expectEqual(fmt.Sprint("YAML of row ", id), a.YAML[id], object.YAML)
	}
	if a.StatesFrom != a.Feed.First {
		omitted = append(omitted, fmt.Sprint("the pods and tables before revision ", a.StatesFrom))
	}
	s.compareStates(a)
	if !slices.EqualFunc(a.Omitted, omitted, func(got, want string) bool { return got == want || got == want+"s" }) {
		s.t.Errorf("the page says that it omits %q, want %q", a.Omitted, omitted)
	}
}

// failing returns the rows that are red in the tables and in the banner.
func (s *saver) failing(revision int64) (ids []int64) {
	s.t.Helper()
	for kind := range savedPrefixes {
		for _, row := range s.table(revision, kind, "namespace=*&rows=500&live=1").Rows {
			if row.Failure != "" {
				ids = append(ids, row.ID)
			}
		}
	}
	return ids
}

// others returns the rest of the tables' rows, without events.
func (s *saver) others(revision int64) (ids []int64) {
	s.t.Helper()
	for kind := range savedPrefixes {
		for _, row := range s.table(revision, kind, "rows=500&live=1").Rows {
			if row.Failure == "" && kind != "events" {
				ids = append(ids, row.ID)
			}
		}
	}
	return ids
}

func (s *saver) compareStates(a savedAnswers) {
	s.t.Helper()
	s.expectEqual("kinds", slices.Sorted(maps.Keys(a.States)), slices.Sorted(maps.Keys(savedPrefixes)))
	for kind, prefix := range savedPrefixes {
		revisions := s.numbers(`SELECT ?1 UNION SELECT ?2 UNION SELECT mod_revision FROM kv
			WHERE mod_revision BETWEEN ?1 AND ?2 AND key GLOB ?3 ORDER BY 1`,
			a.StatesFrom, a.Feed.Last, "/registry/"+prefix+"/*")
		s.expectEqual("number of states of "+kind, len(a.States[kind]), len(revisions))
		for i, revision := range revisions {
			got := a.States[kind][i]
			table := "rows=100"
			if revision == a.Feed.Last {
				table = "rows=500&live=1"
			}
			want := s.response("/state?kind=%s&at=%d&%s", kind, revision, table)
			replaced := []string{"kinds", "log", "nodes", "each"} // by recall in page.js
			if kind == "pods" {
				replaced = replaced[:2]
			}
			for _, field := range replaced {
				delete(got, field)
				delete(want, field)
			}
			s.expectEqual(fmt.Sprint(kind, " at revision ", revision), got, want)
		}
	}
}

func TestSavedPageEqualsLiveResponses(t *testing.T) {
	for seed := range uint64(3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s := newSaver(t, generateHistory(t, seed, 60))
			a := s.save()
			s.compare(a)
			s.expectEqual("omissions", a.Omitted, []string(nil))
		})
	}
}

func TestSavedRolloutEqualsLiveResponses(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	cluster := serve(t, deterministic)
	cluster.apply("web", 2)
	cluster.as("anna", "PATCH", "/apis/apps/v1/namespaces/default/deployments/web",
		`{"spec":{"template":{"metadata":{"labels":{"version":"2"}}}}}`)
	cluster.advance(time.Minute)
	s := newSaver(t, cluster.running.Store())
	s.compare(s.save())
}

func TestSavedPageNamesWhatItOmits(t *testing.T) {
	store := generateHistory(t, 3, 40)
	for name, c := range map[string]struct {
		rows, bytes int
		time        time.Duration
		omissions   int
	}{
		"older commands do not fit":       {30, unlimited, time.Hour, 1},
		"the newest command does not fit": {1, unlimited, time.Hour, 4},
		"bytes run out":                   {unlimited, 300, time.Hour, 5},
		"time runs out":                   {unlimited, unlimited, 0, 5},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSaver(t, store)
			s.page.LimitSave(c.rows, c.bytes, c.time)
			a := s.save()
			s.compare(a)
			s.expectEqual(fmt.Sprint("number of ", a.Omitted), len(a.Omitted), c.omissions)
		})
	}
}

// The feed still lists a command whose first revisions are compacted, and some of its rows remain.
func TestSavedPageStartsAtTheCompaction(t *testing.T) {
	s := newSaver(t, generateHistory(t, 4, 60))
	compact(t, s.store, 25)
	a := s.save()
	s.compare(a)
	s.expectEqual("first revision with states", a.StatesFrom, int64(25))
}

func BenchmarkSave(b *testing.B) {
	handler := webui.New(b.Context(), webui.Config{Store: generateHistory(b, 1, 1000)}).Handler()
	listenWhenRead(b, handler)
	b.ReportAllocs()
	for b.Loop() {
		saved := httptest.NewRecorder()
		handler.ServeHTTP(saved, httptest.NewRequest("GET", "/save", nil))
		if saved.Code != http.StatusOK {
			b.Fatal(saved.Body)
		}
	}
}

// The reference is the same history with all its heartbeats.
func TestTimelineOutlivesHeartbeats(t *testing.T) {
	whole := newSaver(t, historyWithHeartbeats(t, false))
	thinned := newSaver(t, historyWithHeartbeats(t, true))
	if rows := thinned.numbers(`SELECT count(*) FROM kv WHERE key = '/registry/minions/idle'`); rows[0] > 5 {
		t.Fatalf("%d heartbeats remain", rows[0])
	}
	a := thinned.save()
	thinned.compare(a)
	thinned.expectEqual("commands", a.Feed.Commands, whole.save().Feed.Commands)
	for revision := 2; revision <= 60; revision++ {
		const path = "/state?kind=pods&at=%d"
		thinned.expectEqual(fmt.Sprint("revision ", revision), thinned.response(path, revision), whole.response(path, revision))
	}
}
