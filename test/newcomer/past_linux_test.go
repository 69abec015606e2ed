package newcomer

import (
	"encoding/csv"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/test/e2e"
)

func parseCSV(t *testing.T, text string) [][]string {
	t.Helper()
	reader := csv.NewReader(strings.NewReader(strings.TrimPrefix(text, "\ufeff")))
	reader.FieldsPerRecord = -1
	rows, err := reader.ReadAll()
	e2e.Must(t, err)
	return rows
}

func TestAtAndTheUIShowTheSamePast(t *testing.T) {
	u := newUser(t)
	output := func(line, input string) string {
		t.Helper()
		cmd := u.command(line)
		cmd.Stdin = strings.NewReader(input)
		text, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s: %v\n%s", line, err, text)
		}
		return string(text)
	}
	_, stop := u.serve(serveLine + " --deterministic 7")
	defer stop()
	output("./kuberow kubectl create deployment web --image=nginx:1.27", "")
	output("./kuberow kubectl scale deployment web --replicas=2", "")
	output("./kuberow clock +1m", "")
	revision := parseCSV(t, output("./kuberow sql -o csv", "SELECT current_revision FROM store"))[1][0]
	output("./kuberow kubectl delete deployment web", "")

	at := "./kuberow at " + revision + " -- " + u.path("kuberow")
	ui := u.openUI("./kuberow ui")
	defer ui.stop()
	var script strings.Builder
	var want [][]string
	for _, step := range parseCSV(t, output(at+" sql -o csv", "SELECT query FROM start_here"))[1:] {
		script.WriteString(step[0] + ";\n")
		want = append(want, parseCSV(t, ui.send(http.MethodPost, "/sql?format=csv&at="+revision, step[0]))...)
	}
	got := output(at+" sql -o spreadsheet", script.String())
	if diff := cmp.Diff(want, parseCSV(t, strings.ReplaceAll(got, "\ufeff", ""))); diff != "" {
		t.Errorf("-web UI +kuberow at:\n%s", diff)
	}
	if !strings.Contains(got, ",admin,spec.replicas,1,2") {
		t.Errorf("no query shows who scaled the Deployment:\n%s", got)
	}
	output(at+" check", "")
	if history := output(at+" history deployment/web", ""); !strings.Contains(history, "replicas 1 → 2") {
		t.Errorf("the history lacks the change:\n%s", history)
	}
}
