package webui_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/yaml"

	"kuberow/server"
	"kuberow/server/datadir"
)

var momentSeeds = flag.Uint64("moment-seeds", 1, "number of seeds for TestPanelEqualsKuberowAt")

func (s *served) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *served) openAt(view string, tolerated ...string) *browser {
	s.t.Helper()
	b := open(s.t, s.url+"/?key="+s.links[len(s.links)-1]+"#"+view, tolerated...)
	b.do(chromedp.EmulateViewport(1280, 800))
	b.until(`feed.last > 0`)
	return b
}

// yamlAt returns what kuberow at REVISION -- kubectl get -o yaml prints for each API path, or "" for NotFound.
func (s *served) yamlAt(revision int64, paths []string) (texts []string) {
	s.t.Helper()
	ctx := s.t.Context()
	config := server.DefaultConfig()
	config.DataDir = s.t.TempDir()
	config.SecurePort = 0
	config.Logger = slog.New(slog.DiscardHandler)
	moment, err := datadir.MomentOf(ctx, s.running.Database(), fmt.Sprint(revision))
	s.must(err)
	s.must(datadir.ForkWithHistory(ctx, s.running.DataDir(), config.DataDir, datadir.Moment{Revision: revision}))
	past, err := server.StartPast(ctx, config, moment)
	s.must(err)
	defer func() { s.must(past.Stop()) }()
	restConfig, err := clientcmd.BuildConfigFromFlags("", filepath.Join(config.DataDir, "kubeconfig"))
	s.must(err)
	client := kubernetes.NewForConfigOrDie(restConfig).CoreV1().RESTClient()
	for _, path := range paths {
		body, err := client.Get().AbsPath(path).Throttle(nil).DoRaw(ctx)
		if apierrors.IsNotFound(err) {
			texts = append(texts, "")
			continue
		}
		s.must(err)
		var object map[string]any
		s.must(json.Unmarshal(body, &object))
		delete(object["metadata"].(map[string]any), "managedFields") // as kubectl does
		text, err := yaml.Marshal(object)
		s.must(err)
		texts = append(texts, string(text))
	}
	return texts
}

// panelYAML moves the timeline, and returns the YAML that the open panel then shows, or "" if it has none.
func (b *browser) panelYAML(revision int64) string {
	b.t.Helper()
	b.ask(fmt.Sprintf(`go({ at: %d })`, revision))
	b.until(fmt.Sprintf(`versions.key === 'version?id=' + view.row + '&at=%d' && details.value?.id === view.row
		&& JSON.parse(details.key).absent === !versions.value.id && state?.revision === %[1]d`, revision))
	return b.ask(`$('#row .yaml')?.textContent ?? ''`)
}

func TestPanelEqualsKuberowAt(t *testing.T) {
	for seed := range *momentSeeds {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { comparePanels(t, rand.New(rand.NewPCG(seed, 1))) })
	}
}

func comparePanels(t *testing.T, random *rand.Rand) {
	s := serve(t, deterministic)
	first := s.running.Store().Revision()
	s.createWorkload(coreAPI+"services", `"selector":{"app":"w"},"ports":[{"port":80}]`)
	s.as("ann", "POST", coreAPI+"secrets", `{"metadata":{"name":"w"},"stringData":{"password":"hushhush"}}`)
	s.exercise(workloads[0], random)
	s.createWorkload(workloads[0].collection, workloads[0].spec) // another object with the same name
	s.advance(time.Second)
	last := s.running.Store().Revision()

	pods := column[string](s, `SELECT DISTINCT substr(key, 24) FROM kv WHERE key GLOB '/registry/pods/default/*'`)
	slices.Sort(pods)
	pod := pods[random.IntN(len(pods))]
	keys := []string{"deployments/default/w", "pods/default/" + pod, "services/endpoints/default/w", "secrets/default/w"}
	paths := []string{appsAPI + "deployments/w", coreAPI + "pods/" + pod, coreAPI + "endpoints/w", coreAPI + "secrets/w"}

	// Besides any revision, take writes to the objects and the revisions just before them, where a mistake would show.
	revisions := []int64{first, last, first + random.Int64N(last-first)}
	for _, key := range keys[:3] {
		written := column[int64](s, `SELECT mod_revision FROM kv WHERE key = ? ORDER BY 1`, "/registry/"+key)
		revision := written[random.IntN(len(written))]
		revisions = append(revisions, revision, revision-1)
	}
	revisions = append(revisions, column[int64](s,
		`SELECT mod_revision FROM kv WHERE key = ? AND version = 0`, "/registry/"+keys[0])...)
	want := map[int64][]string{}
	for _, revision := range revisions {
		want[revision] = s.yamlAt(revision, paths)
	}

	b := s.openAt("tab=yaml")
	b.until(fmt.Sprint(`feed.last >= `, last))
	distinct := map[string]bool{}
	for i, key := range keys {
		rows := column[int64](s, `SELECT id FROM kv WHERE key = ? ORDER BY 1`, "/registry/"+key)
		b.ask(fmt.Sprintf(`go({ row: %d })`, rows[random.IntN(len(rows))]))
		for _, revision := range revisions {
			text := strings.ReplaceAll(want[revision][i], "aHVzaGh1c2g=", "(hidden)")
			distinct[text] = true
			if got := b.panelYAML(revision); got != text {
				t.Fatalf("%s at revision %d:\n%s\nwant:\n%s", key, revision, got, text)
			}
		}
	}
	t.Logf("compared %d panels, with %d different texts", len(keys)*len(revisions), len(distinct))
	if len(distinct) < 8 || !distinct[""] {
		t.Error("the revisions cover too little")
	}
	b.audit("the YAML tab")
}

func TestSelectingAWriteMovesTheTimeline(t *testing.T) {
	s := serve(t, deterministic)
	origin := s.apply("web", 2)
	s.advance(5 * time.Second)
	b := s.openAt("kind=pods")
	b.until(`document.querySelectorAll('.pod.ready').length === 2 && !!$('.chip')`)
	b.audit("a ripple")
	b.click(".chip")
	b.shows("#row", fmt.Sprint("written at revision ", origin))
	b.until(fmt.Sprintf(`state.revision === %d && !$('.pod')`, origin))
	b.shows("#diagnosis", "No rule finds a problem")
	b.audit("a selected write")

	b.ask(`[...document.querySelectorAll('.chip.future')].find(e => e.textContent.includes('Pod')).click()`)
	b.shows("#row h3", "Pod")
	b.until(`!!$('#rows [data-row="' + view.row + '"]')`)
	b.click("[data-tab=history]")
	b.shows("#row ol", "(later)")
	b.do(chromedp.EmulateViewport(390, 700))
	b.audit("a phone")
}

func TestBackUndoesAStep(t *testing.T) {
	s := serve(t, deterministic)
	s.apply("web", 2)
	s.advance(5 * time.Second)
	b := s.openAt("kind=deployments")
	b.shows("#rows [data-row]", "web")
	const shown = `[$('#where').textContent, $('#filter').value, $('#row').hidden, !!$('#row .yaml')].join()`
	var before []string
	step := func(action func(), done string) {
		t.Helper()
		before = append(before, b.ask(shown))
		action()
		b.until(done)
	}
	step(func() { b.click("#rows [data-row]") }, `!!$('#row h3')`)
	step(func() { b.click("[data-tab=yaml]") }, `!!$('#row .yaml')`)
	step(func() {
		b.ask(`$('#filter').focus()`)
		b.do(chromedp.KeyEvent("web"))
	}, `view.filter === 'web'`)
	step(func() { // one drag across several revisions
		b.ask(`($('#time').setPointerCapture = () => {}, [.99, .97, .95].forEach((x, i) => $('#time').dispatchEvent(
			new PointerEvent(i ? 'pointermove' : 'pointerdown',
				{ buttons: 1, clientX: $('#time').getBoundingClientRect().left + x * sizes.time }))))`)
	}, `view.at > 0 && state.revision === view.at && !!$('#row .yaml')`)
	for _, want := range slices.Backward(before) {
		b.ask(`history.back()`)
		b.until(fmt.Sprintf(`%s === %q`, shown, want))
	}

	b.click("#theme")
	b.do(chromedp.Reload())
	b.until(`getComputedStyle(document.documentElement).colorScheme === 'dark'`)
}

// visibleText is what the page shows between its header and its timeline.
const visibleText = `['#banners', 'main', '#row'].map($).filter(e => e.checkVisibility()).map(e => e.innerText)
	.join('').trim()`

func TestACompactedRevisionShowsOneMessage(t *testing.T) {
	s := newSaver(t, generateHistory(t, 4, 60))
	b := open(t, s.url+"#kind=pods", "status of 410")
	b.click("#failing [data-row]")
	b.until(`!!$('#row h3') && !!$('.pod')`)
	s.get("/state?kind=pods&at=20") // so that the server has a response to cache
	compact(t, s.store, 25)
	b.ask(`go({ at: 20 })`)
	b.until(visibleText + ` === 'Revision 20 has been compacted.'`)
	b.audit("a compacted revision")
	b.ask(`location.hash = 'at=9999'`)
	b.until(visibleText + ` === 'Revision 9999 does not exist yet.'`)
	b.click("#live")
	b.until(`$('.pod').checkVisibility() && state.revision === feed.last`)

	b.do(chromedp.Navigate("about:blank"), chromedp.Navigate(s.url+"#at=24")) // the feed tells a new page
	b.until(`typeof $ === 'function' && ` + visibleText + ` === 'Revision 24 has been compacted.' && !states.key`)

	response, err := s.browser.Get(s.url + "/state?kind=pods&at=20")
	s.must(err)
	defer response.Body.Close()
	s.expectEqual("response", response.Status+", "+response.Header.Get("Cache-Control"), "410 Gone, no-store")
}

func TestAnOutageShowsNoOtherRevision(t *testing.T) {
	s := newSaver(t, generateHistory(t, 4, 60))
	b := open(t, s.url+"#kind=pods")
	b.until(`!!$('#failing [data-row]')`)
	b.ask(`(window.send = fetch, window.fetch = () => Promise.reject(new TypeError('Failed to fetch')), go({ at: 20 }))`)
	b.shows("#objects", "Cannot reach kuberow")
	b.until(`!$('#failing [data-row]') && !$('#nodes').checkVisibility() && !$('#raft').checkVisibility()`)
	b.ask(`(window.fetch = send, follow())`) // the feed opens again
	b.until(`state?.revision === 20 && $('#nodes').checkVisibility()`)
}

func TestThePastHasItsOwnTerm(t *testing.T) {
	s := newSaver(t, storeWith(t, "kubectl apply", "/a", "1", "/b", "1", "/c", "1"))
	tx, err := s.store.Begin(t.Context())
	s.must(err)
	s.must(tx.Exec(`UPDATE raft_state SET term = 9, snapshot_index = 2, snapshot_term = 2`))
	s.must(tx.Exec(`INSERT INTO raft_log (idx, term, type, op, key) VALUES (3, 2, 'normal', 'put', ''),
		(4, 5, 'normal', 'put', '')`))
	s.must(tx.Commit())
	for entry, want := range map[int64]float64{1: 0, 2: 2, 3: 2, 4: 5} {
		log := s.response("/state?kind=pods&at=%d", entry+1)["log"].(map[string]any)
		s.expectEqual("index and term", []any{log["index"], log["term"]}, []any{float64(entry), want})
	}
	s.compareStates(s.save())
	s.compareInBrowser("pods")
}
