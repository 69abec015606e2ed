package lesson

import (
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	gateway "sigs.k8s.io/gateway-api/apis/v1"
	kustomize "sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/internal/cmdline"
)

// skills is a set of kubectl commands, their flags, and the fields that they send: "kubectl drain",
// "kubectl drain --force" and "Container.envFrom". A field is named after its API type, so it is the same skill in a
// Pod and in a CronJob.
type skills map[string]bool

// scriptFlags let a sample answer run without a person, who would use an editor and look at the result.
var scriptFlags = strings.Fields("filename from-env-file patch patch-file timeout wait")

// globalFlags are one skill, whichever command has them.
var globalFlags = strings.Fields("as kubeconfig namespace")

var shortNames = map[string]string{
	"cm": "configmap", "deploy": "deployment", "hpa": "horizontalpodautoscaler", "pdb": "poddisruptionbudget",
	"pv": "persistentvolume", "pvc": "persistentvolumeclaim", "sa": "serviceaccount", "svc": "service",
}

// kindTypes returns the newest stable type of each kind, by its name in lower case.
var kindTypes = sync.OnceValue(func() map[string]reflect.Type {
	known := runtime.NewScheme()
	utilruntime.Must(scheme.AddToScheme(known))
	utilruntime.Must(gateway.Install(known))
	types := map[string]reflect.Type{}
	for _, version := range []string{"v1", "v2"} {
		for kind, goType := range known.AllKnownTypes() {
			if kind.Version == version {
				types[strings.ToLower(kind.Kind)] = goType
			}
		}
	}
	for short, kind := range shortNames {
		types[short] = types[kind]
	}
	return types
})

// addFields adds the fields that a decoded YAML value sets. The keys of a map, such as labels, are not fields.
func (s skills) addFields(goType reflect.Type, value any) {
	for goType.Kind() == reflect.Pointer || goType.Kind() == reflect.Slice {
		goType = goType.Elem()
	}
	if items, ok := value.([]any); ok {
		for _, item := range items {
			s.addFields(goType, item)
		}
	}
	object, ok := value.(map[string]any)
	if !ok || goType.Kind() != reflect.Struct {
		return
	}
	for field := range goType.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "" && field.Anonymous {
			s.addFields(field.Type, object)
		} else if inner, set := object[name]; set {
			if name != "metadata" && name != "spec" { // these only hold the fields that matter
				s[goType.Name()+"."+name] = true
			}
			s.addFields(field.Type, inner)
		}
	}
}

// script derives skills from commands, without running them.
type script struct {
	t      *testing.T
	files  map[string]string
	typed  skills            // on a command line
	sent   map[string]skills // in each file
	edited map[string]bool
}

func readScript(t *testing.T, files map[string]string, commands []string) *script {
	t.Helper()
	s := &script{t: t, files: maps.Clone(files), typed: skills{}, sent: map[string]skills{}, edited: map[string]bool{}}
	for _, line := range commands {
		if strings.HasPrefix(line, "#") {
			continue
		}
		words, err := play.Words(strings.TrimPrefix(line, "! "))
		must(t, err)
		switch words[0] {
		case "edit":
			s.files[words[1]] = strings.ReplaceAll(s.files[words[1]], words[2], words[3])
			s.edited[words[1]] = true
		case "write":
			s.files[words[1]] = words[2]
			s.edited[words[1]] = true
		case "kubectl":
			command, err := cmdline.Parse(words)
			must(t, err)
			s.readCommand(command)
		}
	}
	return s
}

// addCommand adds a command and its flags.
func (s skills) addCommand(c cmdline.Command) {
	s[c.Program+" "+c.Verb] = true
	for flag := range c.Flags {
		if slices.Contains(globalFlags, flag) {
			s[c.Program+" --"+flag] = true
		} else if !slices.Contains(scriptFlags, flag) {
			s[c.Program+" "+c.Verb+" --"+flag] = true
		}
	}
}

func (s *script) readCommand(c cmdline.Command) {
	if c.Verb == "wait" { // a person looks again instead
		return
	}
	s.typed.addCommand(c)
	switch c.Verb {
	case "patch":
		s.readPatch(c)
	case "apply", "create", "replace":
		for _, name := range c.Flags["filename"] {
			s.readManifest(name)
		}
		for _, folder := range c.Flags["kustomize"] {
			s.readKustomization(folder)
		}
	}
}

// open returns a file's text, and the set for its fields.
func (s *script) open(name string) (string, skills) {
	text, found := s.files[name]
	if !found { // a query chooses its name; no lesson teaches this, so it fails a lab
		s.typed["the unknown file "+name] = true
	}
	if s.sent[name] == nil {
		s.sent[name] = skills{}
	}
	return text, s.sent[name]
}

func (s *script) decode(text string) (value any) {
	must(s.t, yaml.Unmarshal([]byte(text), &value))
	return value
}

func (s *script) kindOf(document string) string {
	var object struct{ Kind string }
	must(s.t, yaml.Unmarshal([]byte(document), &object))
	return strings.ToLower(object.Kind)
}

// addObject counts a kind without a Go type, such as a custom resource, as one skill.
func (s skills) addObject(kind string, value any) {
	if goType := kindTypes()[kind]; goType != nil {
		s.addFields(goType, value)
	} else {
		s["the kind "+kind] = true
	}
}

func (s *script) readManifest(name string) {
	text, fields := s.open(name)
	for document := range strings.SplitSeq(text, "\n---\n") {
		fields.addObject(s.kindOf(document), s.decode(document))
	}
}

func (s *script) readKustomization(folder string) {
	text, fields := s.open(path.Join(folder, "kustomization.yaml"))
	var overlay kustomize.Kustomization
	must(s.t, yaml.Unmarshal([]byte(text), &overlay))
	fields.addFields(reflect.TypeOf(overlay), s.decode(text))
	for _, patch := range overlay.Patches {
		fields.addObject(s.kindOf(patch.Patch), s.decode(patch.Patch))
	}
}

func (s *script) readPatch(c cmdline.Command) {
	var kind string
	if len(c.Args) > 0 {
		kind, _, _ = strings.Cut(c.Args[0], "/")
	} else {
		kind = s.kindOf(s.files[c.Flags["filename"][0]])
	}
	text := strings.Join(c.Flags["patch"], "")
	fields := s.typed
	if text == "" {
		text, fields = s.open(c.Flags["patch-file"][0])
	}
	if !slices.Contains(c.Flags["type"], "json") {
		fields.addObject(kind, s.decode(text))
		return
	}
	var operations []struct {
		Path  string
		Value any
	}
	must(s.t, yaml.Unmarshal([]byte(text), &operations))
	for _, operation := range operations {
		value := operation.Value
		for _, key := range slices.Backward(strings.Split(operation.Path, "/")) {
			if strings.Trim(key, "-0123456789") != "" { // not a position in a list
				value = map[string]any{key: value}
			}
		}
		fields.addObject(kind, value)
	}
}

func TestSkillsOfAScript(t *testing.T) {
	files := map[string]string{"pod.yaml": "{kind: Pod, spec: {volumes: [{emptyDir: {}}], nodeSelector: {a: b}}}"}
	s := readScript(t, files, []string{
		"edit pod.yaml emptyDir hostPath",
		"kubectl -n shop apply -f pod.yaml",
		"kubectl patch svc/web --type json -p '[{op: add, path: /spec/ports/0, value: {nodePort: 1}}]'",
	})
	for want, found := range map[string]skills{
		"PodSpec.nodeSelector, PodSpec.volumes, TypeMeta.kind, VolumeSource.hostPath": s.sent["pod.yaml"],
		"ServicePort.nodePort, ServiceSpec.ports, " +
			"kubectl --namespace, kubectl apply, kubectl patch, kubectl patch --type": s.typed,
	} {
		got := strings.Join(slices.Sorted(maps.Keys(found)), ", ")
		if got != want {
			t.Errorf("got %s\nwant %s", got, want)
		}
	}
}
