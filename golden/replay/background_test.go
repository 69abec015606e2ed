package replay

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"

	"kuberow/golden/internal/recording"
)

// operate is a controller that gives the ConfigMap web a Service. Like a real one, it makes a varying number of stale
// and intermediate writes. LOOP is the number of times it then rewrites a timestamp, and with ONCE it exits.
func operate(ctx context.Context, client kubernetes.Interface) error {
	timeout := int64(300 + rand.IntN(300))
	services := client.CoreV1().Services("default")
	w, err := client.CoreV1().ConfigMaps("default").Watch(ctx,
		metav1.ListOptions{FieldSelector: "metadata.name=web", TimeoutSeconds: &timeout})
	if err != nil {
		return err
	}
	report := func(reason string) error {
		patch := fmt.Sprintf(`{"status":{"conditions":[{"type":"Ready","status":"True","reason":%q,"message":"",
			"lastTransitionTime":%q}]}}`, reason, time.Now().UTC().Format(time.RFC3339))
		_, err := services.Patch(ctx, "web", types.MergePatchType, []byte(patch), metav1.PatchOptions{}, "status")
		return err
	}
	for event := range w.ResultChan() {
		if event.Type != watch.Added {
			continue
		}
		service := &corev1.Service{
			ObjectMeta: metav1.ObjectMeta{Name: "web"},
			Spec:       corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, ExternalName: "a.test"},
		}
		for i := range 1 + rand.IntN(3) {
			_, _ = services.Create(ctx, service, metav1.CreateOptions{}) // only the first succeeds
			if err := report(fmt.Sprint("Step", i)); err != nil {
				return err
			}
		}
		loops := 0
		_, _ = fmt.Sscan(os.Getenv("LOOP"), &loops) // it is usually unset
		for range 1 + loops {
			if err := report("Done" + os.Getenv("TYPO")); err != nil {
				return err
			}
		}
		if os.Getenv("ONCE") != "" {
			break
		}
	}
	return nil
}

func TestFailedBackgroundCommandIsReported(t *testing.T) {
	path := writeRecording(t, "# kuberow recording, format 8\n$ (echo $REASON; exit 3) &\n$ echo a\n| a\n")
	expectFailure(t, path, "REASON=no-crd", "exited with status 3:\nno-crd")
}

func expectFailure(t *testing.T, path, env, want string) {
	t.Helper()
	var out strings.Builder
	p := Replay{Env: append(os.Environ(), "CLIENT="+os.Args[0], env), Out: &out}
	_, p.Config = start(t)
	if same, err := p.File(t.Context(), path); same || !strings.Contains(fmt.Sprint(&out, err), want) {
		t.Errorf("got %v, %v and\n%s\nwant %q", same, err, &out, want)
	}
}

func TestLaterRunsOfAnUpdateWaitLess(t *testing.T) {
	path := writeRecording(t, "$ \"$CLIENT\" operate &\n$ \"$CLIENT\" prepare\n")
	d, err := readDocument(path)
	if err != nil {
		t.Fatal(err)
	}
	d.fillDefaults()
	p := Replay{Env: append(os.Environ(), "CLIENT="+os.Args[0]), Update: true, Out: t.Output()}
	first, err := p.runOnce(t.Context(), d, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	if first.hasConverged(quietKnown) || !first.hasConverged(quietUnknown) {
		t.Error("the first run must wait for the longer time")
	}
	if first.learned, err = d.file.Merge([]*recording.Run{first.run}, true); err != nil {
		t.Fatal(err)
	}
	if !first.hasConverged(quietKnown) {
		t.Error("a run with the known writes must not wait for more")
	}
}
