package lab

import (
	"strings"
	"testing"
	"time"

	"kuberow/walkthrough/classroom/manifestgrade"
)

func TestWorkerIsReusedUntilItFails(t *testing.T) {
	const settings = `{manifests: true, criteria: [{name: page, points: 1, expect: {kind: ConfigMap, metadata: {name: a}}}]}`
	var pool workerPool
	defer pool.close()
	grade := func(name string, limit time.Duration, want string) {
		t.Helper()
		page := "{apiVersion: v1, kind: ConfigMap, metadata: {name: " + name + "}}"
		h := pool.judge(t.Context(), limit, &task{
			Lab: "pages", Files: map[string][]byte{"task.md": {}, "lab.yaml": []byte(settings)},
			Manifests: &manifestgrade.Task{Answer: map[string][]byte{"page.yaml": []byte(page)}, Dir: t.TempDir()},
		}).Handin
		if got := outcome(&h) + h.Refused; !strings.HasPrefix(got, want) {
			t.Fatalf("%s: got %q, want %q", name, got, want)
		}
	}
	idle := func() *worker {
		t.Helper()
		if len(pool.idle) != 1 {
			t.Fatalf("%d workers are idle, want 1", len(pool.idle))
		}
		return pool.idle[0]
	}

	grade("a", ManifestTimeout, "+")
	first := idle()
	grade("b", ManifestTimeout, "-") // the earlier student's ConfigMap is gone
	if idle() != first {
		t.Error("the second submission got another process")
	}

	first.group.Kill()
	grade("a", ManifestTimeout, "+")

	grade("a", time.Nanosecond, timedOut)
	if len(pool.idle) > 0 {
		t.Error("a worker that exceeded the limit is kept")
	}
}
