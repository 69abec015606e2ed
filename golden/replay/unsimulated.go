package replay

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/kubelet"
	"kuberow/golden/internal/recording"
	"kuberow/golden/wire"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
	"kuberow/simulator"
	"kuberow/walkthrough/inspect/diagnose"
)

// The simulator gives no result for a Job or test pod that it cannot run. A command that waits for one could only time
// out, so an update stops it.

const notSimulatedRule = "not-simulated"

const dockerRemedy = `run real containers, with the line "` + recording.DockerHeader + `" above the first command`

const unsimulatedRemedy = `it waits for %s, which cannot finish. %s.
The ways out:
  - state that it succeeds, in a line above: ! %s
  - leave the pod out, as with helm test --filter '!name=NAME';
  - write "# pod-simulation: ready" below the file's header, which assumes that it succeeds;
  - ` + dockerRemedy

// notSimulated matches what kubectl exec or run prints in place of a result. A recording of it would test nothing.
var notSimulated = lazyregexp.New(`kuberow: .+ is not simulated`)

// abandoned matches only that error, and not a stand-in's note, which goes on to say what it does instead.
var abandoned = lazyregexp.New(`(?m)kuberow: .+ is not simulated\r?$`)

const programRemedy = `That error is the simulator's, and a real container would not print it. The ways out:
  - use a program that is simulated; see kuberow docs simulation;
  - leave the command out;
  - ` + dockerRemedy + "."

// An object is a pod or Job. Without a name, it is all of them in a namespace.
type object struct{ namespace, resource, name string }

// A waitWatch learns which pods and Jobs a command waits for.
type waitWatch struct {
	deaf
	mu      sync.Mutex
	reads   map[object]*reads
	written map[object]bool
}

type reads struct {
	first, last time.Time
	count, open int
}

var podOrJob = lazyregexp.New(`/(?:api|apis/batch)/v1/namespaces/([^/]+)/(pods|jobs)(?:/([^/]+)(?:/log)?)?$`)

func objectOf(e *wire.Exchange) (o object, found bool) {
	m := podOrJob().FindStringSubmatch(e.Path())
	uri, err := url.ParseRequestURI(e.URI)
	if m == nil || err != nil {
		return o, false
	}
	o = object{m[1], m[2], m[3]}
	if name, byName := strings.CutPrefix(uri.Query().Get("fieldSelector"), "metadata.name="); byName {
		o.name = name
	}
	return o, true
}

// Began implements wire.Witness.
func (w *waitWatch) Began(e *wire.Exchange) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if o, found := objectOf(e); found && e.Method == http.MethodGet {
		w.reads[o] = cmp.Or(w.reads[o], &reads{first: e.Began})
		w.reads[o].count++
		w.reads[o].open++
	}
}

// Ended implements wire.Witness.
func (w *waitWatch) Ended(e *wire.Exchange) {
	w.mu.Lock()
	defer w.mu.Unlock()
	o, found := objectOf(e)
	switch {
	case !found:
	case e.Method == http.MethodGet:
		w.reads[o].open--
		w.reads[o].last = time.Now()
	default:
		answer, _ := e.Answer.Decode().(map[string]any)
		metadata, _ := answer["metadata"].(map[string]any)
		o.name, _ = metadata["name"].(string)
		w.written[o] = true
	}
}

// waitTime tells a wait from a look.
const waitTime = 2 * time.Second

// awaited returns what the command is watching or polling, and what it has written of a collection that it does.
func (w *waitWatch) awaited() (named, written []object) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for o, r := range w.reads {
		polls := r.count > 2 && r.last.Sub(r.first) > waitTime && time.Since(r.last) < waitTime
		if polls || r.open > 0 && time.Since(r.first) > waitTime {
			named = append(named, o)
		}
	}
	for o := range w.written {
		if slices.Contains(named, object{o.namespace, o.resource, ""}) {
			written = append(written, o)
		}
	}
	return named, written
}

// stopAtUnsimulated returns a context that ends once a step waits in vain. A background command may yet supply the
// result, and a step that is expected to fail may be about this.
func (s *session) stopAtUnsimulated(
	ctx context.Context, step *recording.Step,
) (_ context.Context, w *waitWatch, release func()) {
	w = &waitWatch{reads: map[object]*reads{}, written: map[object]bool{}}
	hasJob := slices.ContainsFunc(s.jobs, func(j *job) bool { return !j.exited })
	if !s.Update || s.cluster.diagnose == nil || s.file.OnDocker || hasJob || step.Exit() != 0 {
		return ctx, w, func() {}
	}
	ctx, stop := context.WithCancelCause(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		for sleep(ctx, 2*pollInterval) == nil {
			if err := s.findUnsimulated(ctx, w); err != nil {
				stop(err)
			}
		}
	})
	return ctx, w, func() {
		stop(nil)
		watching.Wait()
	}
}

// findUnsimulated returns nil if it cannot tell. The command then keeps waiting.
func (s *session) findUnsimulated(ctx context.Context, w *waitWatch) error {
	named, written := w.awaited()
	if named == nil {
		return nil
	}
	for _, pod := range s.listPods(ctx) {
		reason, image := whyUnsimulated(&pod)
		objects := []object{{pod.Namespace, "pods", pod.Name}}
		if owner := metav1.GetControllerOf(&pod); owner != nil && owner.Kind == "Job" {
			objects = append(objects, object{pod.Namespace, "jobs", owner.Name})
		}
		for _, o := range objects {
			if reason == "" || !slices.Contains(named, o) && !slices.Contains(written, o) {
				continue
			}
			// Helm watches all that it has written, even the Jobs that it does not wait for.
			if slices.Contains(named, o) || pod.Annotations[simulator.HelmHook] != "" || s.hasNoOtherProblem(ctx) {
				name := strings.TrimSuffix(o.resource, "s") + "/" + o.name
				return fmt.Errorf(unsimulatedRemedy, name, screen.Plain(s.run.Hide(reason)), simulator.SuccessCommand(image))
			}
		}
	}
	return nil
}

func (s *session) listPods(ctx context.Context) []corev1.Pod {
	client, err := coreClient(s.cluster.config)
	if err != nil {
		return nil
	}
	pods, err := client.Pods("").List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil
	}
	return pods.Items
}

// whyUnsimulated returns "" for a pod that can finish.
func whyUnsimulated(pod *corev1.Pod) (reason, image string) {
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if waiting := c.State.Waiting; waiting != nil && waiting.Reason == kubelet.ReasonNotSimulated {
			reason, _, _ = strings.Cut(waiting.Message, ": the container has no result")
			return reason, c.Image
		}
	}
	return "", ""
}

func (s *session) hasNoOtherProblem(ctx context.Context) bool {
	report, err := s.cluster.diagnose(ctx)
	isOther := func(f diagnose.Finding) bool { return f.Rule != notSimulatedRule }
	return err == nil && len(report.Waiting) == 0 && !slices.ContainsFunc(report.Findings, isOther)
}
