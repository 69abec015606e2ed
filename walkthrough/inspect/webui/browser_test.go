package webui_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

// browser is a tab of a real one, without a window.
type browser struct {
	t   *testing.T
	ctx context.Context
}

// open opens a page. Whatever the browser complains of, such as a request that the page may not make, fails the test,
// unless it contains one of the tolerated texts.
func open(t *testing.T, url string, tolerated ...string) *browser {
	t.Helper()
	path, err := exec.LookPath("chromium")
	if err != nil {
		if os.Getenv("KUBEROW_REQUIRE_CHROMIUM") != "" {
			t.Fatal("there is no chromium, and KUBEROW_REQUIRE_CHROMIUM is set")
		}
		t.Skip("there is no chromium")
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(path), chromedp.WSURLReadTimeout(patience))
	if os.Geteuid() == 0 { // it does not start otherwise
		options = append(options, chromedp.NoSandbox)
	}
	ctx, end := chromedp.NewExecAllocator(t.Context(), options...)
	t.Cleanup(end)
	b := &browser{t: t}
	b.ctx, end = chromedp.NewContext(ctx)
	t.Cleanup(end)
	messages, read := chromedp.Console(b.ctx), make(chan struct{})
	go func() {
		defer close(read)
		for m, err := range messages {
			isExpected := func(text string) bool { return strings.Contains(fmt.Sprint(m), text) }
			if err == nil && (m.IsException() || m.Type == "error") && !slices.ContainsFunc(tolerated, isExpected) {
				t.Errorf("the page: %s", m)
			}
		}
	}()
	t.Cleanup(func() { end(); <-read })
	if err := chromedp.Do(b.ctx, chromedp.Navigate(url)); err != nil { // the browser lives as long as this context
		t.Fatal(err)
	}
	return b
}

func (b *browser) do(actions ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	if err := chromedp.Do(ctx, actions...); err != nil {
		b.t.Fatal(err)
	}
}

// until waits for an expression of the page to be true.
func (b *browser) until(what string) {
	b.t.Helper()
	if err := chromedp.Do(b.ctx, chromedp.Poll[chromedp.Void](what, chromedp.WithPollingTimeout(patience))); err != nil {
		b.t.Fatalf("%s does not become true: %v; the page says %s", what, err, b.ask(`document.title + ' at ' + view.at`))
	}
}

// ask gives what an expression of the page says, as text.
func (b *browser) ask(expression string) string {
	b.t.Helper()
	text, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](`String(`+expression+`)`))
	if err != nil {
		b.t.Fatalf("%s: %v", expression, err)
	}
	return text
}

// onlyAsked fails the test for whatever the page loaded from elsewhere.
func (b *browser) onlyAsked(prefix string) {
	b.t.Helper()
	for url := range strings.FieldsSeq(b.ask(`performance.getEntriesByType('resource').map(e => e.name).join(' ')`)) {
		if !strings.HasPrefix(url, prefix) && !strings.HasPrefix(url, "data:") {
			b.t.Errorf("the page asked for %s", url)
		}
	}
}

// asKubectl names requests as those of one command line.
type asKubectl struct {
	http.RoundTripper
	command string
}

func (k asKubectl) RoundTrip(req *http.Request) (*http.Response, error) {
	req = req.Clone(req.Context())
	req.Header.Set("Kubectl-Command", k.command)
	req.Header.Set("Kubectl-Session", k.command)
	return k.RoundTripper.RoundTrip(req)
}

func (s *served) kubectl(command string) kubernetes.Interface {
	config := rest.CopyConfig(s.config)
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return asKubectl{next, command} })
	return kubernetes.NewForConfigOrDie(config)
}

// apply makes a Deployment, waits until all is done that this caused, and gives the revision where it began.
func (s *served) apply(name string, replicas int32) int64 {
	s.t.Helper()
	labels := map[string]string{"app": name}
	made, err := s.kubectl("kubectl apply").AppsV1().Deployments("default").Create(s.t.Context(), &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: appsv1.DeploymentSpec{
		Replicas: &replicas, Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "nginx"}}}},
	}}, metav1.CreateOptions{})
	if err != nil {
		s.t.Fatal(err)
	}
	var revision int64
	fmt.Sscan(made.ResourceVersion, &revision)
	if err := s.running.Settled(s.t.Context(), revision); err != nil {
		s.t.Fatal(err)
	}
	return revision
}

// drawnWell finds what must never happen at any width: an arrow that points up, a text that is cut or covers another, a row that is not counted.
const drawnWell = `(() => {
	const wrong = [], chips = [...document.querySelectorAll('#lanes .chip:not(.future)')].map(e => [e.textContent, e.getBoundingClientRect()]);
	drawn.ripple.lines.forEach((l, i, all) => {
		const above = all[i - 1], follows = !above || above.y < l.y || above.y === l.y && above.x < l.x;
		if (!follows || l.up >= i) wrong.push('up: ' + l.texts[0]);
	});
	for (const e of document.querySelectorAll('#lanes .name')) chips.push([e.textContent, e.getBoundingClientRect()]);
	for (const e of document.querySelectorAll('#lanes :is(.chip, .by, .name):not(.future)')) {
		if (e.scrollWidth > e.clientWidth + 1) wrong.push('clipped: ' + e.textContent);
		const texts = document.createTreeWalker(e, NodeFilter.SHOW_TEXT), range = document.createRange();
		while (texts.nextNode()) for (const word of texts.currentNode.data.matchAll(/[A-Za-z]+/g)) {
			range.setStart(texts.currentNode, word.index);
			range.setEnd(texts.currentNode, word.index + word[0].length);
			if (range.getClientRects().length > 1) wrong.push('split: ' + word[0]);
		}
	}
	for (const e of document.querySelectorAll('#lanes .by:not(.future)')) chips.push([e.textContent, e.getBoundingClientRect()]);
	if (document.documentElement.scrollWidth > innerWidth) wrong.push('wider than the window: ' + document.documentElement.scrollWidth);
	chips.forEach(([a, x], i) => {
		if (x.right > innerWidth) wrong.push('cut: ' + a);
		for (const [b, y] of chips.slice(i + 1)) if (x.left < y.right && y.left < x.right && x.top < y.bottom - 2 && y.top < x.bottom - 2) wrong.push(a + ' covers ' + b);
	});
	return wrong.join('\n');
})()`

func TestTheRippleIsDrawn(t *testing.T) {
	s := serve(t)
	b := open(t, s.url+"/?key="+s.links[len(s.links)-1])
	b.until(`document.title.includes('no commands yet')`)
	origin := s.apply("web", 3)
	var rows int
	if err := s.running.Database().Get(&rows, `SELECT count(*) FROM request JOIN kv ON kv.mod_revision = revision WHERE origin = ?`, origin); err != nil {
		t.Fatal(err)
	}
	b.until(fmt.Sprintf(`document.title === 'One kubectl apply, %d rows.'`, rows))
	for _, width := range []int64{1440, 1024, 700, 390} {
		b.do(chromedp.EmulateViewport(width, 900))
		b.until(`drawn.width === document.querySelector('#lanes').clientWidth`)
		if wrong := b.ask(drawnWell); wrong != "" {
			t.Errorf("%d pixels wide:\n%s", width, wrong)
		}
	}
	// The slider: the page of a revision shows the pods that a client gets of it.
	for revision := origin; revision <= s.running.Store().Revision(); revision += 7 {
		b.do(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`go({ at: %d })`, revision)))
		b.until(fmt.Sprintf(`state.revision === %d`, revision))
		list, err := s.client.CoreV1().Pods("").List(t.Context(), metav1.ListOptions{ResourceVersion: fmt.Sprint(revision), ResourceVersionMatch: metav1.ResourceVersionMatchExact})
		if err != nil {
			t.Fatal(err)
		}
		for _, pod := range list.Items {
			node := pod.Spec.NodeName
			if node == "" {
				node = "Unscheduled"
			}
			if got := b.ask(fmt.Sprintf(`document.querySelector('[data-pod="%s"]').closest('div').querySelector('b').textContent`, pod.Name)); got != node {
				t.Errorf("revision %d: %s is on %s, want %s", revision, pod.Name, got, node)
			}
		}
		if got, want := b.ask(`document.querySelectorAll('[data-pod]').length`), fmt.Sprint(len(list.Items)); got != want {
			t.Errorf("revision %d shows %s pods, want %s", revision, got, want)
		}
	}
	// Somebody else begins a command: each has a lane below the strip.
	anna := rest.CopyConfig(s.config)
	anna.Impersonate = rest.ImpersonationConfig{UserName: "anna", Groups: []string{"system:masters"}}
	anna.Wrap(func(next http.RoundTripper) http.RoundTripper { return asKubectl{next, "kubectl create"} })
	if _, err := kubernetes.NewForConfigOrDie(anna).CoreV1().ConfigMaps("default").Create(t.Context(), &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "hers"}}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	b.do(chromedp.EmulateViewport(1440, 900))
	b.until(`new Set([...document.querySelectorAll('#time text')].map(e => e.getAttribute('y'))).size === 2`)
	if got := b.ask(`[...document.querySelectorAll('#time text')].map(e => e.textContent).join(', ')`); !strings.HasSuffix(got, ": apply, anna: create") {
		t.Errorf("the strip says %s", got)
	}
	b.onlyAsked(s.url)
}

func TestASavedPagePlaysWithoutAServer(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	s := serve(t)
	s.apply("web", 2)
	s.secret("hidden")
	b := open(t, s.url+"/?key="+s.links[len(s.links)-1]) // so that the feed has run
	b.until(`feed.commands.length === 2`)
	file := filepath.Join(t.TempDir(), "saved.html")
	if err := os.WriteFile(file, []byte(s.get("/save")), 0o600); err != nil {
		t.Fatal(err)
	}
	at := b.ask(`feed.commands[1].revision - 1`)
	b.do(chromedp.Navigate("about:blank"))
	s.running.Stop()
	saved := open(t, "file://"+file+"#at="+at)
	saved.until(`document.title.startsWith('One kubectl apply')`)
	saved.until(`document.querySelectorAll('.pod.ready').length === 2`)
	saved.until(`!/\blive\b/i.test(document.body.innerText) && $('#live').innerText === 'Latest'`)
	saved.shows("#omitted", "no logs, SQL or explanations")
	saved.do(chromedp.Evaluate[chromedp.Void](`document.querySelector('.chip').click()`))
	saved.until(`document.querySelector('#row h3') && !document.querySelector('.pod')`)
	if text := saved.ask(`document.querySelector('#row').textContent`); !strings.Contains(text, "created by") {
		t.Errorf("a row of the saved page says %q", text)
	}
	saved.onlyAsked("file://")
}
