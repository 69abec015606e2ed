package lab

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/inspect/sqlshell"
)

// The containers of seeded histories print their variables and files, and connect to each other. The views must say
// the same, about the end and about an earlier revision. CI plays 10 histories, and KUBEROW_ALL_ANSWERS=1 plays 200.
func TestViewsAgreeWithTheCluster(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	const perCluster = 10
	total := perCluster
	if os.Getenv("KUBEROW_ALL_ANSWERS") != "" {
		total = 200
	}
	for first := 0; first < total; first += perCluster {
		t.Run(fmt.Sprint("from-seed-", first), func(t *testing.T) {
			d, err := play.Open(t.Context(), play.Options{PodSimulation: "full"})
			must(t, err)
			defer func() { must(t, d.Close()) }()
			c := &historyCluster{t: t, desk: d}
			for i := range perCluster {
				c.histories = append(c.histories, newHistory(first+i))
			}
			c.play()
		})
	}
}

// historyCluster plays several histories in step. A fact is a line such as "Pod seed-1/a V_A=config7".
type historyCluster struct {
	t         *testing.T
	desk      *play.Desk
	histories []*history
}

// A reference to an undefined variable stays in the text, and is unknown to the views.
const printValues = `env | grep ^V_ | grep -v '=.(V_'
for f in /in/* /in/*/* /in/*/*/* /in/*/*/*/*; do if [ -f "$f" ]; then echo "$f=$(cat "$f")"; fi; done
`

func (c *historyCluster) play() {
	var sources, pods []any
	for _, h := range c.histories {
		sources = append(sources, h.setup()...)
		pods = append(pods, h.pods[0], h.pods[1])
	}
	c.send(applyAll, sources)
	c.send(applyAll, pods)
	c.advance(5)
	revision := c.desk.Cluster().Store().Revision()
	earlier := c.observe(0, printValues)
	c.advance(5)
	const connect = `for port in 80 81; do (nc -z -w 1 "$0" $port && echo open=$port) 2>/dev/null & done; wait`
	now := slices.Concat(c.observe(0, printValues+connect), c.observe(1, printValues+connect), c.selected())

	const values = `SELECT ref, name, value, source FROM container_values WHERE value IS NOT NULL AND `
	c.compare(earlier, fmt.Sprintf(values+`ref GLOB '*/a' AND %d BETWEEN since AND until`, revision))
	c.compare(now, values+`is_current
		UNION ALL SELECT target, 'policy', ref, '' FROM selector_targets WHERE target_kind = 'Pod'
		UNION ALL SELECT DISTINCT a.ref, 'open', column1, ''
		FROM lab_objects AS a CROSS JOIN lab_objects AS b
		CROSS JOIN policy_ports ON from_key = a.key AND to_key = b.key CROSS JOIN (VALUES ('80'), ('81'))
		WHERE a.kind = 'Pod' AND b.kind = 'Pod' AND rtrim(a.namespace, '-other') = rtrim(b.namespace, '-other')
			AND protocol = 'TCP' AND column1 + 0 BETWEEN first_port AND last_port`)
}

const applyAll = "kubectl apply --server-side --validate=false"

func (c *historyCluster) send(command string, objects []any) {
	if len(objects) == 0 {
		return
	}
	list, err := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": objects})
	must(c.t, err)
	must(c.t, c.desk.WriteFile("objects.json", string(list)))
	must(c.t, typeLine(c.t.Context(), c.desk, command+" -f objects.json"))
}

// advance makes one change to each history per round, and waits until every container runs again.
func (c *historyCluster) advance(rounds int) {
	for range rounds {
		byDeletion := map[bool][]any{}
		for _, h := range c.histories {
			object, deleted := h.change()
			byDeletion[deleted] = append(byDeletion[deleted], object)
		}
		c.send(applyAll, byDeletion[false])
		c.send("kubectl delete --ignore-not-found --wait=false", byDeletion[true])
		for waits := 0; c.isRestarting(); waits++ {
			if waits == 40 {
				c.t.Fatal("a container does not restart")
			}
			must(c.t, typeLine(c.t.Context(), c.desk, "kuberow clock +10s"))
		}
	}
}

func (c *historyCluster) isRestarting() (found bool) {
	must(c.t, c.desk.Database().Get(&found, `SELECT count(*) > 0 FROM all_objects WHERE resource = 'pods'
		AND (json ->> '$.status.containerStatuses[0].ready' IS NOT 1
			OR NOT instr(json ->> '$.status.containerStatuses[0].image', json ->> '$.spec.containers[0].image'))`))
	return found
}

func fact(pod *corev1.Pod, text string) string {
	return fmt.Sprintf("Pod %s/%s %s", pod.Namespace, pod.Name, text)
}

// observe runs a script in one pod of each history, with the other pod's address as $0.
func (c *historyCluster) observe(which int, script string) []string {
	facts := make([][]string, len(c.histories))
	var running sync.WaitGroup // a blocked connection takes a second
	for i, h := range c.histories {
		pod := h.pods[which]
		peer := h.pods[1-which]
		var address string
		must(c.t, c.desk.Database().Get(&address, `SELECT json ->> '$.status.podIP' FROM all_objects WHERE key = ?`,
			"/registry/pods/"+peer.Namespace+"/"+peer.Name))
		cmd := exec.CommandContext(c.t.Context(), c.desk.Program("kubectl"),
			"exec", "-n", pod.Namespace, pod.Name, "--", "sh", "-c", script, address)
		cmd.Env = c.desk.Env()
		running.Go(func() {
			output, err := cmd.CombinedOutput()
			if err != nil {
				c.t.Errorf("%s\n%s", fact(pod, err.Error()), output)
			}
			for line := range strings.Lines(string(output)) {
				facts[i] = append(facts[i], fact(pod, strings.TrimSpace(line)))
			}
		})
	}
	running.Wait()
	return slices.Concat(facts...)
}

// selected evaluates the policies' selectors with upstream's library.
func (c *historyCluster) selected() (facts []string) {
	for _, h := range c.histories {
		for name, policy := range h.policies {
			selector, err := metav1.LabelSelectorAsSelector(&policy.Spec.PodSelector)
			must(c.t, err)
			for _, pod := range h.pods {
				if pod.Namespace == policy.Namespace && selector.Matches(labels.Set(pod.Labels)) {
					facts = append(facts, fact(pod, "policy=NetworkPolicy "+name))
				}
			}
		}
	}
	return facts
}

// compare runs the query as kuberow sql does.
func (c *historyCluster) compare(observed []string, query string) {
	var out bytes.Buffer
	s, err := sqlshell.Open(filepath.Join(c.desk.Cluster().DataDir(), "cluster.db"), &out)
	must(c.t, err)
	defer func() { must(c.t, s.Close()) }()
	s.Format = "json"
	must(c.t, s.Run(c.t.Context(), query))
	var rows []struct{ Ref, Name, Value, Source string }
	must(c.t, json.Unmarshal(out.Bytes(), &rows))
	c.t.Logf("%d facts, of which %d open ports", len(observed), strings.Count(fmt.Sprint(observed), " open="))
	for _, row := range rows {
		value := []byte(row.Value)
		if strings.HasPrefix(row.Source, "Secret ") {
			value, err = base64.StdEncoding.DecodeString(row.Value)
			must(c.t, err)
		}
		claim := fmt.Sprintf("%s %s=%s", row.Ref, row.Name, value)
		if i := slices.Index(observed, claim); i >= 0 {
			observed = slices.Delete(observed, i, i+1)
		} else {
			c.t.Errorf("only the views have %s", claim)
		}
	}
	if len(observed) > 0 || len(rows) == 0 {
		c.t.Errorf("the views have %d rows, and lack:\n%s", len(rows), strings.Join(observed, "\n"))
	}
}
