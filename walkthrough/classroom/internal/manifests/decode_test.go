package manifests

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/resource"
)

// kubectlData returns the data of the ConfigMaps that kubectl's own reader finds in a file or a kustomization.
func kubectlData(options resource.FilenameOptions) (data map[string]any, err error) {
	infos, err := resource.NewLocalBuilder().Unstructured().FilenameParam(false, &options).Flatten().Do().Infos()
	data = map[string]any{}
	for _, info := range infos {
		o := info.Object.(*unstructured.Unstructured)
		if o.GetAPIVersion() == "" {
			return nil, errors.New("kubectl apply would report that apiVersion is not set")
		}
		data[info.Name] = o.Object["data"]
	}
	return data, err
}

func compareWithKubectl(t *testing.T, files tree, options func(dir string) resource.FilenameOptions) {
	t.Helper()
	dir := writeTree(t, files)
	want, err := kubectlData(options(dir))
	s := parse(t, One(dir), Options{})
	got := map[string]any{}
	for _, o := range s.objects {
		got[o.GetName()] = o.Object["data"]
	}
	rejected := slices.ContainsFunc(s.Findings, func(f Finding) bool { return f.Type == Rejected })
	agrees := !rejected && reflect.DeepEqual(got, want)
	if err != nil { // a document that is not an object is only skipped
		agrees = rejected || slices.Contains(s.Findings, NewFinding(Skipped, "a.yaml", "not a manifest"))
	}
	if !agrees {
		t.Fatalf("%q\ngot     %q, %v\nkubectl %q, %v", files, got, s.Findings, want, err)
	}
}

func inUTF16(order binary.AppendByteOrder, text string) string {
	var raw []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		raw = order.AppendUint16(raw, unit)
	}
	return string(raw)
}

// savedManifest returns ConfigMaps as some editor may have saved or damaged them.
func savedManifest(r *rand.Rand) string {
	var docs []string
	for i := range 1 + r.IntN(2) {
		value := oneOf(r, "plain", "plain", "zwölf 🚀", "\uFFFD", "gr\xf6\xdfer", "cut \xf0\x9f", "a\x00")
		docs = append(docs, oneOf(r, "", "", "\uFEFF", "# caf\xe9\n")+oneOf(r,
			object("ConfigMap", fmt.Sprint("c", i))+"data:\n  x: |\n    one\n    "+value,
			fmt.Sprintf(`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c%d"},"data":{"x":"%s"}}`, i, value)))
	}
	text := oneOf(r, "", "---\n") + strings.Join(docs, "\n---\n") + oneOf(r, "", "\n")
	text = strings.ReplaceAll(text, "\n", oneOf(r, "\n", "\r\n", "\r\r\n", "\r"))
	wide := inUTF16(binary.LittleEndian, "\uFEFF"+text)
	return oneOf(r, text, text, "\uFEFF"+text, wide, wide+"\x3d\xd8", wide[:len(wide)-1], wide[2:],
		inUTF16(binary.BigEndian, "\uFEFF"+text))
}

func TestFilesDecodeAsInKubectl(t *testing.T) {
	for seed := range uint64(1000) {
		files := tree{"a.yaml": savedManifest(rand.New(rand.NewPCG(seed, 0)))}
		compareWithKubectl(t, files, func(dir string) resource.FilenameOptions {
			return resource.FilenameOptions{Filenames: []string{filepath.Join(dir, "a.yaml")}}
		})
	}
}

func TestKustomizationsDecodeAsInKubectl(t *testing.T) {
	for seed := range uint64(100) {
		r := rand.New(rand.NewPCG(seed, 0))
		files := tree{
			"kustomization.yaml": oneOf(r, "resources: [a.yaml]", "configMapGenerator: [{name: g, files: [a.yaml]}]"),
			"a.yaml":             savedManifest(r),
		}
		compareWithKubectl(t, files, func(dir string) resource.FilenameOptions {
			return resource.FilenameOptions{Kustomize: dir}
		})
	}
}

func TestFindingsSayHowToSaveTheFile(t *testing.T) {
	pod := object("Pod", "p")
	for text, want := range map[string]string{
		inUTF16(binary.LittleEndian, pod):                   "save it as UTF-8",
		"\uFEFF# caf\xe9\n" + pod:                           "save it as UTF-8",
		strings.ReplaceAll(pod+"---\n"+pod, "\n", "\r"):     "save it with LF or CRLF",
		strings.ReplaceAll("---\n"+pod, "\n", "\r"):         "save it with LF or CRLF",
		strings.ReplaceAll(pod+"--- x\n"+pod, "\n", "\r\n"): "separator: x",
	} {
		got := fmt.Sprint(parse(t, One(writeTree(t, tree{"a.yaml": text})), Options{}).Findings)
		if !strings.Contains(got, ": a.yaml:") || !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %q", text, got, want)
		}
	}
}

func TestObjectsAreLocatedWithAnyLineEnding(t *testing.T) {
	pod := object("Pod", "p")
	const inJSON = `{"apiVersion": "v1", "kind": "Pod",` + "\n" + `"metadata": {"name": "p"}}` + "\n"
	for text, want := range map[string][]int{
		"---\n" + pod + "---\n---\n# note\n" + pod: {2, 9},
		"\uFEFF" + pod + "---\n\uFEFF" + pod:       {1, 6},
		"\n" + inJSON + "\n" + inJSON:              {2, 5},
	} {
		for _, ending := range []string{"\n", "\r\n"} {
			var got []int
			for _, root := range yamlObjects(decodeText([]byte(strings.ReplaceAll(text, "\n", ending)))) {
				got = append(got, root.Line)
			}
			if !slices.Equal(got, want) {
				t.Errorf("%q with %q: got the lines %v, want %v", text, ending, got, want)
			}
		}
	}
}
