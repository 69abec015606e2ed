package main

import (
	"context"
	"flag"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/walkthrough/manual"
	"kuberow/walkthrough/manual/book"
)

var eachBlock = flag.Bool("each-block", false, "also repeat the blocks of each chapter one at a time")

// conclusions has what each chapter teaches. It maps a part of a step's text to a pattern for that step's output.
// In a query's result, bars separate the cells, and the header is left out.
var conclusions = map[string]map[string]string{
	"book": {"SELECT revision, verb": `^\d+\|create\|admin\n(.*deployment-controller\n){2}$`},
	"1-keys": {
		"LIKE 'shop%'": `^(/registry/\w+/default/shop.*\n){5}$`,
		"AS strategy":  `RollingUpdate`,
		"AS password":  `^c3dvcmRmaXNo\n$`,
	},
	"2-revisions": {
		"create_revision, version": `\|4\|shop\n.*\|1\|prices\n.*\|5\|shop\n$`,
		"patch deployment":         `no change`,
		"AS generation":            `^(\d+\|1\|2\|.*\n){5}(\d+\|2\|3\|.*\n){3}$`,
		"AS labels":                `^{"app":"shop","team":"web"}\n$`,
	},
	"3-controllers": {
		"get pods":       `^No resources found`,
		"AS who":         `(?s)admin.*deployment-controller.*replicaset-controller.*scheduler.*system:node`,
		"kuberow ripple": `(?s)Deployment shop.*Running, ready`,
		"AS observed":    `^[3-9]\|1\|3\|2\n$`,
		"AS pods":        `^3\n$`,
	},
	"4-watches": {
		"AS type":               `(?s)ADDED\S*/sale.*MODIFIED\S*/prices.*DELETED\S*/sale`,
		"mod_revision, version": `^(.*/(kube-root-ca.crt|prices|hours|unrelated-\d+)\n)+$`,
		"watch=1":               `^{"type":"ERROR".*"code":410}}\n$`,
		"compact_revision":      `/prices\n`,
	},
	"5-conflicts": {
		"replace -f ana.yaml": `Conflict`,
		"FROM field_owners":   `^spec.replicas\|autoscaler\|Update\nspec.selector\|pipeline\|`,
		"head -1":             `conflict with "autoscaler"`,
		"AS tea":              `^\d+\|3\n\d+\|4\n\d+\|3\n$`,
	},
	"6-deletion": {
		"AS who":               `^.*admin\n.*garbage-collector\n(.*system:node.*\n){2}$`,
		"kuberow ripple":       `(?s)Deployment shop deleted.*Pod deleted`,
		"AS deletionTimestamp": `archive"\]\|2026.*\n$`,
		"get configmap orders": `NotFound`,
		"AS grace":             `^(\d+\|30\n){2}$`,
	},
	"7-leases": {
		"get nodes":         `node-1 +NotReady.*\nnode-2 +Ready`,
		"AS holder":         `\|a\n$`,
		"holderIdentity: b": `replaced`,
		"holderIdentity: c": `Conflict`,
		"SELECT DISTINCT":   `^events\|3660\n$`,
	},
	"8-raft": {
		"LEFT JOIN":                         `^.*/prices\|\d+\n.*/prices\|\n`,
		"configmap sale-tea":                `Timeout`,
		"configmap sale-cake":               `created`,
		"minority/cluster.db\nSELECT key, ": `/sale-tea\|0\|0\n$`,
		"majority/cluster.db":               `^.*/sale-cake\|1\|1\n(.*/sale-cake.*\n)*$`,
		"SELECT key FROM live":              `^.*/sale-cake\n$`,
	},
	"9-controller": {
		"AS unscheduled":    `^till\n$`,
		"wait pod/till":     `condition met`,
		"AS missing":        `^shop-\w+\|2\n$`,
		"stays as it is":    `The shop stays as it is`,
		"open_refusals":     `^create\|pods/default/shop-\w+-\*\|403\|.*exceeded quota.*\n$`,
		"status, node":      `^(shop-.*\|0/1\|Running\|node-1\n){2}till\|1/1\|Running\|node-2\n$`,
		"create_request_id": `^till\|admin\n(shop-.*\|system:admin\n){2}shop-.*replicaset-controller\n$`,
	},
	book.Mystery: {"IS NOT NULL": `^\d+\|dan\n$`},
}

// blocksOf groups the commands of each console block. Any other step for kuberow is a block of its own.
func blocksOf(t *testing.T, page *manual.Page) (blocks [][]book.Step) {
	steps, err := book.Steps(page.Source())
	check(t, err)
	for i, step := range steps {
		sameBlock := i > 0 && !strings.Contains(page.Source()[steps[i-1].Offset:step.Offset], "```")
		switch {
		case step.Upstream, step.Kind == book.Timeline:
		case step.Kind == book.Command && sameBlock:
			blocks[len(blocks)-1] = append(blocks[len(blocks)-1], step)
		default:
			blocks = append(blocks, []book.Step{step})
		}
	}
	return blocks
}

func TestConclusionsSurviveMistakes(t *testing.T) {
	program(t, "KUBEROW")
	for _, page := range bookPages(t) {
		blocks := blocksOf(t, page)
		if len(blocks) == 0 {
			continue
		}
		t.Run(page.Name+"/every block", func(t *testing.T) {
			r := newCarelessReader(t, page)
			r.follow(blocks, func(int) bool { return true })
			// On a second pass through the partition, another member leads.
			isAction := func(block []book.Step) bool { return block[0].Kind == book.Action }
			if start := slices.IndexFunc(blocks, isAction); start >= 0 {
				r.follow(blocks[start+1:], func(int) bool { return false })
			}
		})
		for i, block := range blocks {
			if *eachBlock && block[0].Kind == book.Command {
				t.Run(fmt.Sprint(page.Name, "/block ", i+1), func(t *testing.T) {
					newCarelessReader(t, page).follow(blocks, func(position int) bool { return position == i })
				})
			}
		}
	}
}

// A carelessReader repeats commands, and tries out others in between.
type carelessReader struct {
	*workspace
	t           *testing.T
	conclusions map[string]string
	checked     map[string]bool // by the key of a conclusion
	writes      int
}

func newCarelessReader(t *testing.T, page *manual.Page) *carelessReader {
	w := servedWorkspace(t)
	return &carelessReader{workspace: w, t: t, conclusions: conclusions[page.Name], checked: map[string]bool{}}
}

func servedWorkspace(t *testing.T) *workspace {
	w, err := newWorkspace(program(t, "KUBEROW"))
	check(t, err)
	t.Cleanup(w.close)
	check(t, w.serve(t.Context()))
	return w
}

func (r *carelessReader) follow(blocks [][]book.Step, repeats func(position int) bool) {
	r.writeUnrelated() // so that no revision is the printed one
	for i, block := range blocks {
		for _, step := range block {
			r.perform(step)
		}
		if block[0].Kind == book.Command && repeats(i) {
			for _, step := range block {
				r.perform(step)
			}
			r.writeUnrelated()
		}
	}
	if len(r.checked) == 0 || len(r.checked) != len(r.conclusions) {
		r.t.Errorf("of the chapter's %d conclusions, only these match a step: %v", len(r.conclusions), r.checked)
	}
}

// writeUnrelated retries, because members may be electing a leader.
func (r *carelessReader) writeUnrelated() {
	for start := time.Now(); ; {
		r.writes++
		line := fmt.Sprint("kuberow kubectl create configmap unrelated-", r.writes)
		if r.hasMembers {
			line += " --kubeconfig majority/kubeconfig"
		}
		output, err := r.command(r.t.Context(), line).CombinedOutput()
		if err == nil {
			return
		}
		if !r.hasMembers || time.Since(start) > timeout {
			r.t.Fatalf("%s: %v: %s", line, err, output)
		}
	}
}

// perform requires a step to show its conclusion. Only a command that has shown it before may fail instead.
func (r *carelessReader) perform(step book.Step) {
	pattern := regexp.MustCompile("")
	mayFail := false
	for part, conclusion := range r.conclusions {
		if strings.Contains(step.Text, part) {
			pattern = regexp.MustCompile(conclusion)
			mayFail = r.checked[part]
			r.checked[part] = true
		}
	}
	ctx, cancel := context.WithTimeout(r.t.Context(), timeout)
	defer cancel()
	switch step.Kind {
	case book.Action:
		check(r.t, r.startMembers(r.t.Context()))
	case book.Query:
		holds := func(output string) bool { return pattern.MatchString(flatten(book.ParseTable(output)[1:])) }
		file := filepath.Join(r.dir, step.Database())
		if r.hasMembers {
			check(r.t, awaitResult(ctx, file, step.Text, holds))
		} else if output, err := queryFile(ctx, file, step.Text); err != nil || !holds(output) {
			r.t.Errorf("%s\ngot %v\n%swant %s", step.Text, err, output, pattern)
		}
	default:
		output, err := r.command(ctx, step.Text).CombinedOutput()
		check(r.t, ctx.Err())
		reported := mayFail && err != nil && len(output) > 0
		if !pattern.Match(output) && !reported {
			r.t.Fatalf("%s\nprinted\n%swant %s", step.Text, output, pattern)
		}
	}
}
