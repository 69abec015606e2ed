package cmdline

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"mvdan.cc/sh/v3/shell"
)

func split(t *testing.T, line string) []string {
	t.Helper()
	words, err := shell.Fields(line, nil)
	if err != nil {
		t.Fatal(err)
	}
	return words
}

func TestSatisfies(t *testing.T) {
	aliases := map[string]string{"pod": "pods", "deploy": "deployment", "cm": "configmap"}
	resource := func(name string) string { return cmp.Or(aliases[name], name) }
	for _, c := range []struct {
		want, got string
		same      bool
	}{
		{"kubectl delete pod --all", "kubectl -n default delete pods --all=true", true},
		{"kubectl create configmap cat", "kuberow kubectl create cm cat", true},
		{"kubectl scale deployment web --replicas=3", "kubectl scale --replicas 3 deploy/web", true},
		{"kubectl apply -f a.yaml", "kubectl apply --filename=./a.yaml", true},
		{"kubectl get pods", "kubectl get pod -owide", true},
		{"kubectl exec a -- id", "kubectl exec -it pod/a -- id", true},
		{"kuberow watch configmap --from 3 --to-now", "kuberow watch --to-now cm --from=3", true},
		{"kuberow controllers stop scheduler", "kuberow controllers stop kube-scheduler", true},
		{`kuberow sql "SELECT a, b FROM c"`, `sqlite3 -box .kuberow/cluster.db "select a,b from c;"`, true},
		{`kuberow sql "SELECT 'a'"`, `kuberow sql "SELECT 'A'"`, false},
		{`sqlite3 .kuberow/1/cluster.db "SELECT 1"`, `sqlite3 .kuberow/2/cluster.db "SELECT 1"`, false},
		{"kubectl create configmap cat", "kubectl create configmap cat --dry-run=client", false},
		{"kubectl create configmap pod", "kubectl create configmap pods", false},
		{"kubectl get pods", "kubectl get pods --help", false},
		{"kubectl get pods", "kubectl get pods -n other", false},
		{"kubectl get pods -o yaml", "kubectl get pods", false},
		{"kubectl exec a -- id", "kubectl exec a -- ls", false},
	} {
		want, wantErr := Parse(split(t, c.want))
		got, gotErr := Parse(split(t, c.got))
		if err := cmp.Or(wantErr, gotErr); err != nil || got.Satisfies(want, resource) != c.same {
			t.Errorf("%s for %s: want %t; error: %v", c.got, c.want, c.same, err)
		}
	}
}

func TestConfine(t *testing.T) {
	for line, allowed := range map[string]bool{
		"kubectl apply -f app/web.yaml":                       true,
		"kubectl create cm a --from-env-file=.env":            true,
		"kubectl exec a -- sh -c 'ls /' --edit":               true,
		"kubectl cp web:/tmp/a a":                             true,
		"kubectl get pods --kubeconfig .kuberow/2/kubeconfig": true,
		"kuberow at -5m -- kubectl get pods":                  true,
		"kuberow diagnose deploy/web -o json":                 true,
		"kuberow trace pod/a web:80":                          true,
		`sqlite3 -box .kuberow/cluster.db "DELETE FROM pods"`: true,

		"sh -c true":                                        false,
		"kubectl some-plugin":                               false,
		"kubectl create some-plugin":                        false,
		"kubectl edit pod a":                                false,
		"kubectl create -f a.yaml --edit":                   false,
		"kubectl get pods --kubeconfig=mine":                false,
		"kubectl get pods --cache_dir=../a":                 false,
		"kubectl config set-credentials a --exec-command=b": false,
		"kubectl cp web:/tmp/a ../a":                        false,
		"kubectl cp web:/tmp/a .kuberow/kubeconfig":         false,
		"kubectl create cm a --from-file=key=../a":          false,
		"kubectl kustomize . -o ../a":                       false,
		"kubectl apply -k github.com/a/b":                   false,
		"kuberow kubectl edit pod a":                        false,
		"kuberow at 3 -- sh -c true":                        false,
		"kuberow wire --record ../a -- kubectl get pods":    false,
		"kuberow snapshot save ../a":                        false,
		"kuberow compact --data-dir ../other":               false,
		`kuberow sql "SELECT 1; VACUUM INTO '../a'"`:        false,
		`kuberow sql ".backup ../a"`:                        false,
		`sqlite3 ../other.db "DELETE FROM a"`:               false,
	} {
		if err := Confine(split(t, line), nil); (err == nil) != allowed {
			t.Errorf("%s: want allowed %t, got %v", line, allowed, err)
		}
	}
}

func TestConfineReadsKustomizations(t *testing.T) {
	for source, allowed := range map[string]bool{"../base": true, "../../base": false, "file:///a.git": false} {
		dir := fstest.MapFS{"prod/kustomization.yaml": {Data: []byte("resources:\n- " + source)}}
		if err := Confine(split(t, "kubectl apply -k prod"), dir); (err == nil) != allowed {
			t.Errorf("%s: want allowed %t, got %v", source, allowed, err)
		}
	}
}

func TestOutputFormatsReadOnlyLocalFiles(t *testing.T) {
	for _, format := range []string{"go-template-file", "templatefile", "jsonpath-file", "custom-columns-file"} {
		for _, form := range []string{"-o FORMAT=FILE", "-oFORMAT=FILE", "--template FILE --output=FORMAT"} {
			for file, allowed := range map[string]bool{"app/a.txt": true, "../a": false, "/a": false} {
				line := "kubectl get pods " + strings.NewReplacer("FORMAT", format, "FILE", file).Replace(form)
				if err := Confine(strings.Fields(line), nil); (err == nil) != allowed {
					t.Errorf("%s: want allowed %t, got %v", line, allowed, err)
				}
			}
		}
	}
	if err := Confine(strings.Fields("kubectl get pods -o go-template --template=/{{.kind}}"), nil); err != nil {
		t.Errorf("an inline template was rejected: %v", err)
	}
}

func TestParsingForgetsEarlierCommands(t *testing.T) {
	lines := []string{
		"kubectl exec web -n shop -- ls -l", "kubectl exec web ls", "kubectl --help get pods", "kubectl --help",
		"kubectl create --help secret generic", "kubectl create -h", "kubectl get pods --no_headers -l a -l b",
	}
	first := map[string]string{}
	for _, line := range append(lines, lines...) {
		got := fmt.Sprint(Parse(split(t, line)))
		if want, isRepeated := first[line]; isRepeated && got != want {
			t.Errorf("%s: got %s, but at first %s", line, got, want)
		}
		first[line] = got
	}
	if got := first["kubectl exec web ls"]; !strings.Contains(got, "[web ls] []") {
		t.Errorf("after a command with --, got %s", got)
	}
}
