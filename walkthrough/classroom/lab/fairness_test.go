package lab

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"sigs.k8s.io/yaml"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

// TestFairScores plays each answer of every lab and exam among harmless objects, which must change no verdict. It also
// plays the first right answer with the typos in testdata/typos.yaml, which must cost exactly their criteria.
// CI runs a sample; KUBEROW_ALL_ANSWERS=1 runs everything.
func TestFairScores(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	sample := []string{"cka/typos", "ckad/typos", "repair/typos", "rollout/right1"}
	var typos map[string]mistyped
	must(t, yaml.UnmarshalStrict([]byte(contents(t, "testdata/typos.yaml")), &typos))
	for _, name := range Names() {
		t.Run(name, func(t *testing.T) {
			l := mustOpen(t, name)
			start := filepath.Join(t.TempDir(), "start")
			setUp := sync.OnceValues(func() ([]string, error) { return l.tryStart(t.Context(), "ada", start) })
			for _, a := range append(l.answers(), typos[name].answer(t, l)) {
				if os.Getenv("KUBEROW_ALL_ANSWERS") == "" && !slices.Contains(sample, name+"/"+a.kind) {
					continue
				}
				t.Run(a.kind, func(t *testing.T) {
					_, err := setUp()
					must(t, err)
					l.playWithAdditions(t, a, start)
				})
			}
		})
	}
}

// mistyped is an entry of testdata/typos.yaml.
type mistyped struct {
	Before, After string
	Replace       map[string]string
	Red           []string
}

func (m mistyped) answer(t *testing.T, l *Lab) answer {
	if len(m.Red) == 0 {
		t.Fatal("testdata/typos.yaml has no typo for this lab")
	}
	typed := l.Right[0]
	for _, right := range slices.Sorted(maps.Keys(m.Replace)) {
		if !strings.Contains(typed, right) {
			t.Fatalf("the first right answer lacks %q", right)
		}
		typed = strings.Replace(typed, right, m.Replace[right], 1)
	}
	return answer{kind: "typos", typed: strings.Join([]string{m.Before, typed, m.After}, "\n"), red: m.Red}
}

// playWithAdditions types an answer while test pods run. Then it kills those, and leaves finished ones behind.
func (l *Lab) playWithAdditions(t *testing.T, a answer, start string) {
	node := "node-1" // one that no answer drains
	if l.Name == "drain-node" {
		node = "node-2"
	}
	a.typed = strings.Join([]string{
		"add client 86400 " + node,
		a.typed,
		"kubectl delete pods -A -l harmless=client --force --wait=false",
		"add load 0 " + node,
	}, "\n")
	a.by = func(ctx context.Context, d *play.Desk, line string) error {
		if words := strings.Fields(line); words[0] == "add" {
			return addHarmless(ctx, d, words[1], words[2], words[3])
		}
		return typeLine(ctx, d, line)
	}
	file := filepath.Join(t.TempDir(), "work"+submission.Suffix)
	must(t, l.try(t.Context(), &a, "ada", start, file))
	results, err := l.gradeFile(t.Context(), file)
	must(t, err)
	h := &Handin{Results: results}
	if found := problems(h, a.red); len(found) > 0 {
		var report strings.Builder
		h.One(&report)
		t.Errorf("%s\n%s", strings.Join(found, "\n"), &report)
	}
}

// harmlessObjects meet the restricted Pod Security Standard. No selector in a lab matches their label.
const harmlessObjects = `---
{apiVersion: v1, kind: ConfigMap, metadata: {namespace: %[1]s, name: %[2]s-%[3]s}, data: {note: test}}
---
apiVersion: v1
kind: Pod
metadata: {namespace: %[1]s, name: %[2]s-%[3]s, labels: {harmless: %[3]s}}
spec:
  nodeName: %[5]s
  restartPolicy: Never
  terminationGracePeriodSeconds: 0
  automountServiceAccountToken: false
  securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
  containers:
  - name: app
    image: busybox:1.37
    command: [sleep, "%[4]s"]
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
`

// addHarmless creates a pod and a ConfigMap that are named after each workload, and after the ConfigMap answer.
// A pod would not be harmless in a namespace with a quota.
func addHarmless(ctx context.Context, d *play.Desk, ending, seconds, node string) error {
	var models []struct{ Namespace, Name string }
	err := d.Database().SelectContext(ctx, &models, `
		SELECT namespace, name FROM live WHERE resource IN ('deployments', 'statefulsets', 'daemonsets')
			AND namespace NOT IN (SELECT namespace FROM live WHERE resource = 'resourcequotas')
		UNION SELECT 'default', 'answer'`)
	if err != nil {
		return err
	}
	var manifest strings.Builder
	for _, m := range models {
		fmt.Fprintf(&manifest, harmlessObjects, m.Namespace, m.Name, ending, seconds, node)
	}
	if err := d.WriteFile("harmless.yaml", manifest.String()); err != nil {
		return err
	}
	return typeLine(ctx, d, "kubectl create --validate=false -f harmless.yaml")
}
