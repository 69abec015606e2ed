package wire_test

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

	"kuberow/golden/wire"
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

func TestControllerReplays(t *testing.T) {
	for name, c := range map[string]struct{ commands, loop string }{
		"background": {"$ \"$CLIENT\" operate &\n$ \"$CLIENT\" prepare\n", "1000000"},
		"foreground": {"! \"$CLIENT\" prepare\n$ ONCE=1 \"$CLIENT\" operate\n", "60"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := writeRecording(t, c.commands)
			replayOnNewCluster(t, "record", wire.Replay{Update: true}, path, "Updated")
			recorded := readFile(t, path)
			if strings.Contains(recorded, "Step") || strings.Contains(recorded, "409") || !strings.Contains(recorded, "Done") {
				t.Errorf("want only the final writes:\n%s", recorded)
			}
			replayOnNewCluster(t, "replay", wire.Replay{}, path, "All 3 requests")
			replayOnNewCluster(t, "update", wire.Replay{Update: true}, path, "is up to date")
			if now := readFile(t, path); now != recorded {
				t.Errorf("--update changed the file to\n%s", now)
			}
			for bug, want := range map[string]string{"TYPO=s": "recorded Done, now Dones", "LOOP=" + c.loop: "a hot loop"} {
				t.Run(bug, func(t *testing.T) {
					t.Parallel()
					expectFailure(t, path, bug, want)
				})
			}
		})
	}
}

func TestFailedBackgroundCommandIsReported(t *testing.T) {
	path := writeRecording(t, "# kuberow recording, format 2\n$ (echo $REASON; exit 3) &\n$ echo a\n| a\n")
	expectFailure(t, path, "REASON=no-crd", "exited with status 3:\nno-crd")
}

func expectFailure(t *testing.T, path, env, want string) {
	t.Helper()
	var out strings.Builder
	p := wire.Replay{Env: append(os.Environ(), "CLIENT="+os.Args[0], env), Out: &out}
	_, p.Config = start(t)
	if same, err := p.File(t.Context(), path); same || !strings.Contains(fmt.Sprint(&out, err), want) {
		t.Errorf("got %v, %v and\n%s\nwant %q", same, err, &out, want)
	}
}
