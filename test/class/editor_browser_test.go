//go:build linux

package class

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/chromedp/chromedp"
)

var (
	dropSeed   = flag.Uint64("drop-seed", 1, "seed of TestEditorSurvivesDrops")
	dropRounds = flag.Int("drop-rounds", 2, "how often that test begins with each kind of drop")
)

// fate is what a network does to one request.
type fate int

const (
	delivered fate = iota
	requestLost
	responseLost
	stalled // the request arrives only after the browser has given up
)

// network is a proxy that applies planned fates to the page's requests for files and actions.
type network struct {
	url string

	mu      sync.Mutex
	planned []fate
	offline bool
}

func newNetwork(t *testing.T, h *hub) *network {
	target, err := url.Parse(h.url)
	check(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	n := new(network)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch n.fateOf(r) {
		case delivered:
			proxy.ServeHTTP(w, r)
			return
		case stalled:
			body, _ := io.ReadAll(r.Body) // a truncated request is one more failure
			<-r.Context().Done()
			r = r.WithContext(t.Context())
			r.Body = io.NopCloser(strings.NewReader(string(body)))
			proxy.ServeHTTP(httptest.NewRecorder(), r)
		case responseLost:
			proxy.ServeHTTP(httptest.NewRecorder(), r)
		case requestLost:
		}
		panic(http.ErrAbortHandler)
	}))
	server.Config.SetKeepAlivesEnabled(false) // Chromium itself repeats a request that fails on a reused connection
	server.Start()
	t.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
	})
	n.url = server.URL + "/"
	return n
}

func (n *network) fateOf(r *http.Request) (f fate) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case !r.URL.Query().Has("assignment"):
	case n.offline:
		f = requestLost
	case len(n.planned) > 0 && (r.Method == http.MethodPost || n.planned[0] != stalled):
		f = n.planned[0]
		n.planned = n.planned[1:]
	}
	return f
}

func (n *network) plan(offline bool, fates ...fate) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.offline = offline
	n.planned = fates
}

func (n *network) remaining() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.planned)
}

const (
	editorView = `CodeMirror.EditorView.findFromDOM(document.querySelector('.cm-editor'))`
	saveState  = `'<' + document.querySelector('#saved').innerText + '>'`
)

// writer is a student who types into one file, and remembers the text.
type writer struct {
	*tab
	ada     *student
	network *network
	typed   string
}

// openThrough shows a student's current assignment in a browser that is behind a network.
func (s *student) openThrough(t *testing.T, n *network, button string) *tab {
	var me struct{ Link string }
	check(t, json.Unmarshal([]byte(s.must("me", nil)), &me))
	b := openTab(t, strings.Replace(me.Link, s.url, n.url, 1))
	b.await(`typeof room`, "object")
	if b.eval(`document.querySelector('#home').hidden`) != "true" {
		b.click("#home", button)
	}
	b.await(screenOf("room.screen"), " $")
	b.await(`document.querySelector('#overlay').hidden`, "true")
	return b
}

func newWriter(t *testing.T) *writer {
	h := newHub(t, "./quiz")
	h.writeQuiz("quiz", "1")
	w := &writer{ada: h.start().join("Ada")}
	w.ada.open(1)
	w.network = newNetwork(t, h)
	w.tab = w.ada.openThrough(t, w.network, "Open the playground")
	w.create("notes.yaml")
	return w
}

func (w *writer) create(name string) {
	w.t.Helper()
	w.eval(fmt.Sprintf(`window.prompt = () => %q`, name))
	w.click("#tools", "New")
	w.await(`document.querySelector('#files').value`, name)
	w.await(saveState, "<Saved>")
	w.typed = ""
}

func (w *writer) append(line string) {
	w.t.Helper()
	w.typed += line + "\n"
	w.await(fmt.Sprintf(`(v => (v.dispatch({ changes: { from: v.state.doc.length, insert: %q } }), 'typed'))(%s)`,
		line+"\n", editorView), "typed")
}

func (w *writer) expectOnScreen() {
	w.t.Helper()
	if shown := w.eval(editorView + `.state.doc`); shown != w.typed {
		w.t.Fatalf("the editor has %q, want %q", shown, w.typed)
	}
}

// expectSaved reads the playground's file as soon as the page calls it saved.
func (w *writer) expectSaved() {
	w.t.Helper()
	w.await(saveState, "<Saved")
	var stored string
	check(w.t, json.Unmarshal([]byte(w.ada.must("file?assignment=1&name=notes.yaml", nil)), &stored))
	if stored != w.typed {
		w.t.Fatalf("the file has %q, want %q", stored, w.typed)
	}
	w.expectOnScreen()
}

func TestEditorSurvivesDrops(t *testing.T) {
	w := newWriter(t)
	w.eval(`(timeout => AbortSignal.timeout = () => timeout(5000))(AbortSignal.timeout.bind(AbortSignal))`)
	random := rand.New(rand.NewPCG(*dropSeed, 0))
	for round := range *dropRounds {
		for _, first := range random.Perm(3) {
			fates := []fate{fate(first + 1), fate(random.IntN(3)), fate(random.IntN(3))}
			t.Logf("round %d: %v", round, fates)
			w.network.plan(false, fates...)
			for left := len(fates); left > 0; left = w.network.remaining() { // the student types on after each
				w.append(fmt.Sprintf("key%d: %d", len(w.typed), random.Uint32()))
				eventually(t, "a request", func() (bool, any) { return w.network.remaining() < left, w.eval(saveState) })
				w.expectOnScreen()
			}
			w.expectSaved()
		}
	}

	// Another device opens the lab while this one is offline.
	w.network.plan(true)
	w.append("offline: true")
	w.see("#saved", "Not saved")
	w.ada.open(2)
	w.network.plan(false)
	w.see("#unsaved", "belongs to the assignment that was open before")
	w.await(screenOf("room.screen"), "quiz $")
	w.expectOnScreen()
	w.ada.expect("cat notes.yaml", "No such file")
	w.shoot("other-assignment")
	w.audit("other-assignment")
	w.click("#unsaved", "Go back and save it")
	w.expectSaved()
}

func TestEditorKeepsTheOnlyCopy(t *testing.T) {
	w := newWriter(t)
	w.append("first: 1")
	w.expectSaved()

	w.network.plan(true)
	w.append("second: 2")
	w.ada.run("echo theirs >notes.yaml")
	w.network.plan(false)
	w.see("#unsaved", "The file notes.yaml now has another text")
	w.shoot("conflict")
	w.audit("conflict")
	w.click("#unsaved", "Keep my text")
	w.expectSaved()
	w.ada.expect("cat notes.yaml.1.bak", "theirs")

	// The hub dies before its next save, and then the container.
	w.ada.must("restart", struct{}{})
	w.ada.awaitClose()
	w.ada.connect().run("truncate -s 1G unsavable")
	w.await(`document.querySelector('#overlay').hidden`, "true")
	notes := w.typed
	w.create("closed.yaml")
	w.append("closed: true")
	w.await(saveState, "<Saved>")
	w.choose("files", "notes.yaml")
	w.see("#editor", "second: 2")
	w.typed = notes
	w.append("third: 3")
	w.expectSaved()
	w.ada.stop(syscall.SIGKILL)
	if name := w.ada.containerOf(1); name != "" { // on Podman, it has exited
		docker(t, "kill", name)
	}
	w.ada.start()
	w.see("#unsaved", "restored from an earlier save")
	w.see("#warning", "They are in closed.yaml.1.bak.")
	w.expectOnScreen()
	w.click("#unsaved", "Keep my text")
	w.expectSaved()
	w.ada.connect().expect("cat closed.yaml.1.bak", "closed: true")

	w.ada.run("kubectl create configmap menu --from-literal=tea=green")
	d := w.ada.beginEdit()
	w.see("#saved", "Draft saved")
	w.append("# mine")
	w.see("#saved", "Draft saved")
	w.ada.must("restart", struct{}{})
	w.see("#saved", "Not applied")
	w.see("#text", "copy your changes from the file "+d.name)
	w.see("#editor", "tea: green")
	w.shoot("not-applied")
	w.audit("not-applied")
}

func (b *tab) pressF6(shift bool) {
	b.t.Helper()
	modifiers := map[bool]int{true: 8}[shift]
	for _, phase := range []string{"rawKeyDown", "keyUp"} {
		event := map[string]any{"type": phase, "key": "F6", "windowsVirtualKeyCode": 117, "modifiers": modifiers}
		check(b.t, chromedp.FromContext(b.ctx).Target.Call(b.ctx, "Input.dispatchKeyEvent", event, nil))
	}
}

func TestLessonPageOnATablet(t *testing.T) {
	h := newHub(t, "14").start()
	ada := h.join("Ada")
	n := newNetwork(t, h)
	b := ada.openThrough(t, n, "Continue")
	b.do(chromedp.EmulateViewport(1024, 768))

	n.plan(true)
	b.see("#guessing", "Continue")
	b.eval(`document.querySelector('#guess').value = 'two zones'`)
	b.click("#guessing", "Continue")
	b.await(`document.querySelector('#warning').checkVisibility()`, "true")
	b.await(`document.activeElement.value`, "two zones")
	n.plan(false)
	ada.must("restart", struct{}{})
	ada.awaitClose()
	ada.connect()
	b.await(`document.querySelector('#warning').checkVisibility()`, "false")
	b.click("#guessing", "Continue")
	b.see("#text", "Then press Enter")

	b.eval(`(window.pasted = 0, room.terminals.paste = () => pasted++, [1, 2].map(detail =>
		document.querySelector('.command').dispatchEvent(new MouseEvent('click', { detail }))))`)
	b.await(`'<' + pasted + '>'`, "<1>")
	ada.awaitView(`"guessing":false`)
	ada.advanceTo(ada.view().Status.Steps - 1)
	b.shoot("tablet-commands")
	ada.advanceTo(ada.view().Status.Steps)
	b.beginExercise()
	b.await(`document.querySelector('#checks').offsetHeight >= 96`, "true")
	b.shoot("tablet-exercise")
	b.audit("tablet-exercise")

	// The clipboard API is missing on plain HTTP.
	const block = `[...document.querySelectorAll('#text .block:has(pre)')].at(-1)`
	b.eval(`(Object.defineProperty(navigator, 'clipboard', {}),
		document.execCommand = () => window.copied = document.activeElement.value)`)
	b.eval(block + `.querySelector('.copy').click()`)
	b.await(`copied`, "\n  topologyKey: topology.kubernetes.io/zone\n")

	b.eval(`window.confirm = () => window.warned = true`)
	b.click("#actions", "Solution")
	b.see("#warning", "available after the last hint")
	b.await(`window.warned`, "undefined")

	b.eval(`document.querySelector('#checks').focus()`)
	b.pressF6(false)
	b.await(`document.activeElement.id`, "files")
	eventually(t, "F6 to leave the ripple", func() (bool, any) { // the frame may still be loading
		focused := b.eval(`document.activeElement.id`)
		if focused != "assignment" {
			b.eval(`document.querySelector('#ripple').focus()`)
			b.pressF6(false)
		}
		return focused == "assignment", focused
	})
}

func TestChecklistHasItsOwnTime(t *testing.T) {
	h := newHub(t, "rollout").start()
	ada := h.join("Ada")
	ada.must("action", map[string]string{"action": "check"})
	var checked struct{ Status struct{ CheckedAt int64 } }
	eventually(t, "a result", func() (bool, any) {
		return json.Unmarshal([]byte(ada.views.String()), &checked) == nil && checked.Status.CheckedAt > 0, &ada.views
	})
	for _, line := range rolloutSolution {
		ada.run(line)
	}
	b := ada.openThrough(t, newNetwork(t, h), "Continue")
	b.see("#checked", b.eval(fmt.Sprintf(`new Date(%d * 1000).toLocaleTimeString()`, checked.Status.CheckedAt)))
	b.see("#checks", "○")
	b.click("#actions", "Submit")
	b.see("#position", "Solved")
	h.awaitScore("Ada", 2, "20/20")
}
