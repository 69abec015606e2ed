package manifests

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"unicode/utf16"

	"sigs.k8s.io/yaml"
)

type tree = map[string]string

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func writeTree(t *testing.T, files tree) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	return dir
}

func parse(t *testing.T, s Submission, options Options) *Set {
	t.Helper()
	files, err := s.Read(t.Context(), t.TempDir())
	must(t, err)
	set, err := Parse(files, options)
	must(t, err)
	return set
}

func object(kind, name string) string {
	return fmt.Sprintf("apiVersion: v1\nkind: %s\nmetadata:\n  name: %s\n", kind, name)
}

func names(s *Set) string {
	var all []string
	plans, _ := s.Plans()
	for _, o := range slices.Concat(plans[0]...) {
		all = append(all, o.GetName())
	}
	return strings.Join(all, " ")
}

func TestParse(t *testing.T) {
	pod := object("Pod", "p")
	overlays := tree{
		"base/kustomization.yaml": "resources: [a b.yaml]", "base/a b.yaml": pod,
		"dev/kustomization.yaml":  "{resources: [../base], namePrefix: dev-}",
		"prod/kustomization.yaml": "{resources: [../base], namePrefix: prod-}",
	}
	for name, c := range map[string]struct {
		files                    tree
		folder, objects, finding string
	}{
		"order": {
			files:   tree{"a.yml": pod, "b.yml": object("Secret", "s"), "c.yml": object("Namespace", "z")},
			objects: "z s p",
		},
		"hidden folders": {files: tree{".infra/p.yml": pod, ".history/q.yml": object("Pod", "q")}, objects: "p"},
		"equal copies":   {files: tree{"a.yml": pod, "b.yml": pod + "  namespace: default"}, objects: "p"},
		"kind": {
			files: tree{"c.yml": "kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4"}, finding: "skipped: c.yml",
		},
		"workflow": {files: tree{".github/ci.yml": "on: push"}, finding: "skipped: .github/ci.yml: not a manifest"},
		"chart": {
			files:   tree{"Chart.yaml": "apiVersion: v2", "templates/p.yaml": pod},
			finding: "the lab does not name",
		},
		"rendered chart": {
			files: tree{"Chart.yaml": "", "templates/p.yaml": pod, "out.yaml": pod}, objects: "p", finding: "Helm",
		},
		"readme": {files: tree{"README.md": "```\n" + pod + "```"}, finding: "skipped: README.md"},
		"syntax": {
			files:   tree{"a.yml": pod + "---\n" + pod + "   x: y"},
			objects: "p", finding: "rejected: a.yml:10: invalid YAML",
		},
		"no version": {files: tree{"a.yml": pod[1:]}, finding: `rejected: a.yml:1: apiVersion not set; did you mean`},
		"script":     {files: tree{"up.sh": "kubectl create ns a"}, finding: "skipped: up.sh"},
		"large file": {files: tree{"a.yml": strings.Repeat("#", maxFileBytes+1)}, finding: "4 MiB"},
		"image": {
			files:   tree{"a.yml": pod + "spec: {containers: [{image: '${REGISTRY}/app:<tag>'}]}"},
			objects: "p", finding: "read as placeholder/app:latest",
		},
		"the lab": {
			files: tree{"lab/lab.yaml": "manifests: true", "lab/setup.yaml": pod}, finding: "part of the lab",
		},
		"overlays":    {files: overlays, objects: "dev-p prod-p"},
		"one overlay": {files: overlays, folder: "prod/", objects: "prod-p", finding: "outside the folder"},
		"unlisted": {
			files:   tree{"kustomization.yaml": "resources: [p.yml]", "p.yml": pod, "q.yml": object("Pod", "q")},
			objects: "p", finding: "skipped: q.yml: not in the output",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := parse(t, One(writeTree(t, c.files)), Options{Folder: c.folder})
			if got := names(s); got != c.objects {
				t.Errorf("objects %q, want %q", got, c.objects)
			}
			if got := fmt.Sprint(s.Findings); !strings.Contains(got, c.finding) || c.finding == "" && got != "[]" {
				t.Errorf("findings %s, want %q", got, c.finding)
			}
		})
	}
}

func TestStarterFileGivesWay(t *testing.T) {
	starter := object("Pod", "p")
	files := tree{"a.yaml": starter, "b.yaml": starter + "spec: {}"}
	plans, _ := parse(t, One(writeTree(t, files)), Options{Starters: [][]byte{[]byte(starter)}}).Plans()
	if len(plans) != 1 || plans[0][0][0].File != "b.yaml" {
		t.Errorf("got %v, want one plan with b.yaml", plans)
	}
}

// The cluster is deterministic, so equal plans get equal grades.
func TestLayoutDoesNotChangePlans(t *testing.T) {
	docs := []string{
		object("Namespace", "ns"), object("Pod", "a"), object("Pod", "b"), object("Service", "a"), object("Loaf", "l"),
		object("ConfigMap", "c") + "data: {x: one}\n", object("ConfigMap", "c") + "data: {x: zwölf}\n",
	}
	describe := func(files tree) (objects []string) {
		plans, _ := parse(t, One(writeTree(t, files)), Options{}).Plans()
		for _, definitions := range slices.Concat(plans...) {
			objects = append(objects, definitions[0].canonical())
		}
		return objects
	}
	want := describe(tree{"all.yaml": strings.Join(docs, "---\n")})
	if len(want) != 12 {
		t.Fatalf("want two plans of six objects, got %q", want)
	}
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		r.Shuffle(len(docs), func(i, j int) { docs[i], docs[j] = docs[j], docs[i] })
		files := tree{}
		for part := range slices.Chunk(docs, 1+r.IntN(4)) {
			dir := oneOf(r, "", "k8s/", ".infra/", "a b/ü/")
			files[fmt.Sprint(dir, r.Int(), oneOf(r, ".yaml", ".YML", ".json", ".yaml.txt", ""))] = rewrite(t, r, part)
		}
		if got := describe(files); !slices.Equal(got, want) {
			t.Fatalf("seed %d: %q\ngot  %q\nwant %q", seed, files, got, want)
		}
	}
}

func oneOf(r *rand.Rand, choices ...string) string { return choices[r.IntN(len(choices))] }

func rewrite(t *testing.T, r *rand.Rand, docs []string) string {
	var values []string
	for _, doc := range docs {
		value, err := yaml.YAMLToJSON([]byte(doc))
		must(t, err)
		values = append(values, string(value))
	}
	text := oneOf(r, strings.Join(docs, "---\n"), "---\n"+strings.Join(docs, "---\n--- # next\n")+"---",
		strings.Join(values, "\n"), `{"apiVersion": "v1", "kind": "List", "items": [`+strings.Join(values, ",")+"]}")
	wide, err := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+text)))
	must(t, err)
	return oneOf(r, text, "\ufeff"+text, strings.ReplaceAll(text, "\n", "\r\n"), string(wide))
}

func TestKustomizationStaysInside(t *testing.T) {
	var connections atomic.Int64
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.Config.ConnState = func(net.Conn, http.ConnState) { connections.Add(1) }
	server.Start()
	defer server.Close()
	for _, kustomization := range []string{
		"resources: [URL/pod.yaml]",
		"resources: [URL/team/base.git]",
		"patches: [{path: URL/patch.yaml}]",
		"configMapGenerator: [{name: c, files: [URL/file]}]",
		"transformers: ['{apiVersion: builtin, kind: PatchTransformer, metadata: {name: t}, path: URL/p}']",
		"resources: [../other]",
		"resources: [DIR/other/pod.yaml]",
		"resources: [link]",
		"resources: [link.yaml]",
		"generators: [plugin.yaml]",
		"helmCharts: [{name: c, repo: URL}]",
	} {
		dir := writeTree(t, tree{
			"other/kustomization.yaml": "resources: [pod.yaml]", "other/pod.yaml": object("Pod", "p"),
			"own/plugin.yaml": object("Plugin", "x") +
				"  annotations: {config.kubernetes.io/function: 'exec: {path: /bin/true}'}",
		})
		text := strings.NewReplacer("URL", server.URL, "DIR", dir).Replace(kustomization)
		must(t, os.WriteFile(filepath.Join(dir, "own/kustomization.yaml"), []byte(text), 0o600))
		must(t, os.Symlink("../other", filepath.Join(dir, "own/link")))
		must(t, os.Symlink("../other/pod.yaml", filepath.Join(dir, "own/link.yaml")))
		s := parse(t, One(filepath.Join(dir, "own")), Options{})
		rejected := strings.Contains(fmt.Sprint(s.Findings), "rejected: kustomization.yaml")
		if names(s) != "" || !rejected || connections.Load() > 0 {
			t.Errorf("%s: objects %q, %d connections, %v", text, names(s), connections.Swap(0), s.Findings)
		}
	}
}
