package ripple_test

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers"
	"kuberow/controllers/controllertest"
	"kuberow/controllers/scheduler"
	"kuberow/internal/base/screen"
	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/ripple"
)

var deployments = appsv1.Resource("deployments")

// start gives a cluster with its controllers, at rest.
func start(t *testing.T) (*controllertest.Env, func()) {
	t.Helper()
	e := controllertest.New(t)
	installViews(t, e.Store)
	r := e.Runner(1, append(controllers.All(controllers.Options{Fleet: controllers.Fleet{Names: controllers.FleetNames(2)}}),
		scheduler.New(), controllertest.InstantKubelet())...)
	rest := func() {
		t.Helper()
		if err := r.RunUntilQuiet(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	rest()
	return e, rest
}

func web(replicas int32) *appsv1.Deployment {
	labels := map[string]string{"app": "web"}
	return &appsv1.Deployment{
		TypeMeta:   metav1.TypeMeta{APIVersion: "apps/v1", Kind: "Deployment"},
		ObjectMeta: metav1.ObjectMeta{Name: "web", Namespace: "default"},
		Spec: appsv1.DeploymentSpec{
			Replicas: &replicas, Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "nginx:1"}}}},
		},
	}
}

// same makes times and generated names the same in all runs.
func same(text string) string {
	text = regexp.MustCompile(`(?m)^ *\d+ (ms|s )`).ReplaceAllString(text, "    N ms")
	text = regexp.MustCompile(`in (\d+ ms|[\d.]+s)`).ReplaceAllString(text, "in N ms")
	return regexp.MustCompile(`(web-[0-9a-z]+)-[0-9a-z]{5}\b`).ReplaceAllString(text, "$1-xxxxx")
}

func draw(t *testing.T, e *controllertest.Env, o ripple.Options) string {
	t.Helper()
	db := e.Store.Reader()
	origin, err := ripple.Newest(t.Context(), db)
	if err != nil {
		t.Fatal(err)
	}
	rows, err := ripple.Read(t.Context(), db, origin)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := ripple.Summary(t.Context(), db, origin); err != nil || got != ripple.Fold(rows).Sentence() {
		t.Errorf("Summary = %q, %v; want %q", got, err, ripple.Fold(rows).Sentence())
	}
	var text strings.Builder
	if err := ripple.Print(t.Context(), db, ripple.Fold(rows), o, &text); err != nil {
		t.Fatal(err)
	}
	return same(text.String())
}

func TestTheRippleOfADeployment(t *testing.T) {
	e, rest := start(t)
	e.Create(deployments, web(2))
	rest()
	compare(t, draw(t, e, ripple.Options{}), `
One create by test, 17 rows.
test wrote 1. Four components wrote 16 more in N ms.

    N ms  ●          test                   Deployment web
    N ms  ╰─●        deployment-controller  ReplicaSet web-7448687554
    N ms    ╰─●      replicaset-controller  Pod ×2
    N ms      ╰─●    scheduler              scheduled ×2
    N ms        ╰─●  instant-kubelet        Running, ready ×2
    N ms      ○───╯  replicaset-controller  2 of 2 ready
    N ms    ○─╯      deployment-controller  2 of 2 ready
                     and 5 events, 2 intermediate updates
`)
	e.Mutate(deployments, "default", "web", "", func(obj runtime.Object) { *obj.(*appsv1.Deployment).Spec.Replicas = 40 })
	rest()
	compare(t, draw(t, e, ripple.Options{Width: 60}), `
One update by test, 167 rows.
test wrote 1. Four components wrote 166 more in N ms.

    N ms  ●          test             web replicas 2 → 40
    N ms  ╰─●        deployment       replicas 2 → 40
    N ms    ╰─●      replicaset       Pod ×38
    N ms      ╰─●    scheduler        scheduled ×38
    N ms        ╰─●  instant-kubelet  Running, ready ×38
    N ms      ○───╯  replicaset       40 of 40 ready
    N ms    ○─╯      deployment       40 of 40 ready
                     and 47 events, 2 intermediate updates
`)
}

func TestOneApplyMayChangeSeveralFields(t *testing.T) {
	w := newWritten(t)
	apply := func(object string) a {
		return a{sqlstore.Request{User: "admin", Agent: "kubectl", Command: "kubectl apply", Verb: "patch"}, "/registry/deployments/default/web", object}
	}
	w.write(apply(`{"kind":"Deployment","metadata":{"name":"web"},"spec":{"replicas":2,"template":{"spec":{"containers":[{"name":"c","image":"nginx:1"}]}}}}`))
	changed := w.write(apply(`{"kind":"Deployment","metadata":{"name":"web","labels":{"tier":"front"}},"spec":{"replicas":3,"template":{"spec":{"containers":[{"name":"c","image":"nginx:2"}]}}}}`))
	rows, err := ripple.Read(t.Context(), w.Reader(), changed)
	if err != nil {
		t.Fatal(err)
	}
	texts, err := ripple.Fold(rows).Lines[0].Texts(t.Context(), w.Reader())
	if err != nil {
		t.Fatal(err)
	}
	for width, want := range map[int]string{
		0:  "Deployment web replicas 2 → 3, image nginx:1 → nginx:2, labels.tier front",
		35: "web replicas 2 → 3 and 2 more",
		25: "web replicas 3 and 2 more",
		16: "3 fields changed",
	} {
		if got := screen.Fit(width, texts...); got != want {
			t.Errorf("on %d columns: %q, want %q", width, got, want)
		}
	}
}

func TestAFieldIsWordedByWhatPeopleCallIt(t *testing.T) {
	container := func(rest string) []byte {
		return []byte(`{"spec":{"template":{"spec":{"containers":[{"name":"c",` + rest + `}]}}}}`)
	}
	w := newWritten(t)
	write := func(object []byte) int64 {
		return w.write(a{sqlstore.Request{User: "admin", Agent: "kubectl"}, "/registry/deployments/default/web", string(object)})
	}
	write(container(`"env":[{"name":"OPEN","value":"false"}]`))
	for _, change := range []struct{ object, want string }{
		{`"env":[{"name":"OPEN","value":"true"}]`, "OPEN false → true"},
		{`"env":[{"name":"OPEN","value":"true"},{"name":"SIZE","value":"9"}]`, "env + SIZE"},
		{`"env":[{"name":"OPEN","value":"true"},{"name":"SIZE","value":"9"}],"tty":true`, "tty"},
	} {
		rows, err := ripple.Read(t.Context(), w.Reader(), write(container(change.object)))
		if err != nil {
			t.Fatal(err)
		}
		texts, err := ripple.Fold(rows).Lines[0].Texts(t.Context(), w.Reader())
		if err != nil || !strings.HasSuffix(texts[0], "web "+change.want) {
			t.Errorf("%q, %v, want %s", texts, err, change.want)
		}
	}
}

// At any width each line has its place on a screen; into a pipe nothing is cut.
func TestEveryLineFits(t *testing.T) {
	e, rest := start(t)
	e.Create(deployments, web(3))
	rest()
	e.Mutate(deployments, "default", "web", "", func(obj runtime.Object) { obj.(*appsv1.Deployment).Spec.Template.Spec.Containers[0].Image = "nginx:2" })
	rest()
	db := e.Store.Reader()
	changes, err := ripple.Changes(t.Context(), db, ripple.Filter{})
	if err != nil {
		t.Fatal(err)
	}
	pod := slices.IndexFunc(changes, func(r ripple.Row) bool { return r.Kind == "Pod" })
	chain, err := ripple.Why(t.Context(), db, changes[pod].Key)
	if err != nil {
		t.Fatal(err)
	}
	for _, width := range []int{0, 40, 60, 80, 120} {
		var history, why strings.Builder
		if err := errors.Join(ripple.PrintChanges(t.Context(), db, changes, ripple.Form{Fields: true, Width: width}, &history), ripple.PrintWhy(chain, width, &why)); err != nil {
			t.Fatal(err)
		}
		for name, text := range map[string]string{"ripple": draw(t, e, ripple.Options{Width: width, Lines: width / 4}), "history": history.String(), "why": why.String()} {
			for line := range strings.Lines(text) {
				if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); width > 0 && n > width {
					t.Errorf("%s on %d columns: %d in %s", name, width, n, line)
				}
			}
			if n := strings.Count(text, "N ms  "); name == "ripple" && width > 0 && n > width/4 {
				t.Errorf("%d lines on a screen of %d columns:\n%s", n, width, text)
			}
			if width == 0 && strings.Contains(text, "…") {
				t.Errorf("%s is cut into a pipe:\n%s", name, text)
			}
		}
	}
}

func compare(t *testing.T, got, want string) {
	t.Helper()
	if diff := cmp.Diff(strings.TrimPrefix(want, "\n"), got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// A ripple is the set of revisions whose causes, walked back one by one, end in that command line.
func TestARippleIsWhatLeadsBackToItsOrigin(t *testing.T) {
	e, rest := start(t)
	e.Create(deployments, web(5))
	rest()
	e.Delete(deployments, "default", "web", "Foreground")
	rest()
	var requests []struct {
		Revision int64
		Cause    int64 `db:"cause_revision"`
		Origin   int64
	}
	if err := e.Store.Reader().Select(&requests, `SELECT revision, cause_revision, origin FROM request ORDER BY revision`); err != nil {
		t.Fatal(err)
	}
	ends := map[int64]int64{}
	walked, kept := map[int64][]int64{}, map[int64][]int64{}
	for _, r := range requests {
		if ends[r.Revision] = r.Revision; r.Cause != 0 {
			ends[r.Revision] = ends[r.Cause]
		}
		walked[ends[r.Revision]] = append(walked[ends[r.Revision]], r.Revision)
		kept[r.Origin] = append(kept[r.Origin], r.Revision)
	}
	if diff := cmp.Diff(walked, kept); diff != "" {
		t.Errorf("ripples (-walked +origin):\n%s", diff)
	}
	if n := len(kept[requests[len(requests)-1].Origin]); n < 10 {
		t.Errorf("the deletion caused %d writes; this test wants more to look at", n)
	}
}
