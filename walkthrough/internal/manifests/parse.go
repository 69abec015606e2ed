package manifests

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"kuberow/walkthrough/internal/leftover"
)

// Options are a lab's settings.
type Options struct {
	Folder    string // if set, only what is inside a folder of this name counts
	Namespace string // for objects that name none; empty means default
}

// A Set is what Parse found in a submission.
type Set struct {
	Findings []Finding
	// Gaps describe work that could not be applied, and that may explain any failed criterion.
	Gaps []string

	options  Options
	files    Files
	objects  []Object
	unlisted []Object          // in a kustomization's folder, but not used by it
	quoted   map[string]string // for a kind, a skipped file that defines such an object
	flagged  string            // the namespace that the student's instructions pass to kubectl
}

var (
	dataExtensions = []string{".yaml", ".yml", ".json"}
	// Files with these extensions are not applied even if they parse.
	inertExtensions = []string{".md", ".sh", ".bak", ".old", ".orig", ".save", ".example", ".sample", ".disabled"}

	// toolGroups have configuration files that look like objects.
	toolGroups = regexp.MustCompile(`^(kind\.(x-|sigs\.)k8s\.io|k3d\.io|eksctl\.io|skaffold|backstage\.io|` +
		`(kubeadm|kops|audit|.*\.config)\.k8s\.io)/`)

	kindField     = regexp.MustCompile(`(?i)\bkind["']?\s*:\s*["']?(\w+)`)
	metadataField = regexp.MustCompile(`(?i)\bmetadata["']?\s*:`)
	topLevelKind  = regexp.MustCompile(`apiVersion: *(\S+)\s+kind: *["']?(\w+)\S*\s+metadata:`)
	createCommand = regexp.MustCompile(`kubectl .*create (secret (?:generic|tls)|configmap|cm) `)
	namespaceFlag = regexp.MustCompile(`kubectl\b.* (?:-n|--namespace)[ =]([a-z0-9][a-z0-9-]*).*`)
	labSetting    = regexp.MustCompile(`(?m)^manifests: true`)
)

// Parse finds the objects in a submission. It fails only if the submission exceeds a limit.
// While it builds a kustomization, the whole process can neither find programs nor use the default HTTP client.
func Parse(files Files, options Options) (*Set, error) {
	s := &Set{options: options, files: files, quoted: map[string]string{}}
	for _, name := range slices.Sorted(maps.Keys(files.Unread)) {
		s.report(Skipped, name, files.Unread[name].Error())
		if s.inScope(name) {
			s.Gaps = append(s.Gaps, name+" could not be read")
		}
	}
	names := slices.Sorted(maps.Keys(files.Content))
	used := s.addKustomizations(names)
	for _, name := range names {
		if !used[name] {
			s.addFile(name)
		}
	}
	if len(s.objects)+len(s.unlisted) > maxObjects {
		return nil, fmt.Errorf("it exceeds the limit of %d objects", maxObjects)
	}
	for _, kind := range slices.Sorted(maps.Keys(s.quoted)) {
		if !slices.ContainsFunc(s.objects, func(o Object) bool { return o.GetKind() == kind }) {
			s.Gaps = append(s.Gaps, fmt.Sprintf("the only %s is in %s, which was not applied", kind, s.quoted[kind]))
		}
	}
	return s, nil
}

// Empty reports whether the submission has no manifest, not even an invalid one.
func (s *Set) Empty() bool {
	rejected := slices.ContainsFunc(s.Findings, func(f Finding) bool { return f.Type == Rejected })
	return len(s.objects)+len(s.unlisted) == 0 && !rejected
}

func (s *Set) report(kind, subject, message string) {
	s.Findings = append(s.Findings, newFinding(kind, subject, message))
}

// inScope looks for the lab's folder at any depth, because archives add folders around a repository.
func (s *Set) inScope(name string) bool {
	folder := strings.Trim(path.Clean("/"+s.options.Folder), "/")
	return folder == "" || strings.Contains(strings.ToLower("/"+name), strings.ToLower("/"+folder+"/"))
}

// enclosing returns the nearest file with one of the given names in the folders around a file, or "".
func (s *Set) enclosing(file string, names ...string) string {
	for file != path.Dir(file) {
		file = path.Dir(file)
		for _, name := range names {
			if _, found := s.files.Content[path.Join(file, name)]; found {
				return path.Join(file, name)
			}
		}
	}
	return ""
}

// exclusion returns why a file is not part of the answer, or "".
func (s *Set) exclusion(name string) string {
	if !s.inScope(name) {
		return "outside the folder " + s.options.Folder
	}
	lab := s.enclosing(name, "lab.yaml")
	if path.Dir(lab) != "." && labSetting.Match(s.files.Content[lab]) { // a copy for the student's CI
		return "part of the lab"
	}
	return ""
}

func resemblesManifest(text []byte) bool { return metadataField.Match(text) && kindField.Match(text) }

func (s *Set) addFile(name string) {
	isData := hasExtension(name, dataExtensions)
	if reason := s.exclusion(name); reason != "" {
		if isData {
			s.report(Skipped, name, reason)
		}
		return
	}
	text := decodeText(s.files.Content[name])
	s.noteCommands(name, text)
	hasVersion := bytes.Contains(text, []byte("apiVersion"))
	chart := s.enclosing(name, "Chart.yaml")
	switch {
	case !isData && (!hasVersion || !resemblesManifest(text)):
	case chart != "" && strings.HasPrefix(name, path.Join(path.Dir(chart), "templates")+"/"):
		s.skipQuoted(name, text, "a Helm template; render the chart first")
	case !hasVersion && !bytes.Contains(text, []byte("kind")):
		s.report(Skipped, name, "not a manifest")
	case hasExtension(name, inertExtensions) || leftover.Is(name, nil):
		s.skipQuoted(name, text, "documents, scripts, examples and backups are not applied")
	default:
		s.addDocuments(name, text, isData)
	}
}

func (s *Set) addDocuments(name string, text []byte, isData bool) {
	var objects []Object
	for _, d := range documents(text) {
		switch {
		case d.err == nil:
			objects = append(objects, s.objectsIn(name, d.value)...)
		case !resemblesManifest(d.text):
			s.report(Skipped, name, "not a manifest: "+d.err.Error())
		case bytes.Contains(d.text, []byte("{{")):
			s.report(Skipped, name, "a template, or invalid: "+d.err.Error())
			s.Gaps = append(s.Gaps, name+" looks like a template, and was not applied")
		case isData:
			s.report(Rejected, name, d.err.Error())
		default:
			s.skipQuoted(name, d.text, "not a YAML or JSON file")
		}
	}
	if kustomization := s.enclosing(name, kustomizationNames...); s.inScope(kustomization) && kustomization != "" {
		s.unlisted = append(s.unlisted, objects...)
		if len(objects) > 0 {
			s.report(Skipped, name, "not in the output of "+kustomization)
		}
		return
	}
	s.objects = append(s.objects, objects...)
}

// objectsIn returns the object that a document defines, or the items of a list.
func (s *Set) objectsIn(name string, value any) (objects []Object) {
	fields, _ := value.(map[string]any)
	u := &unstructured.Unstructured{Object: fields}
	_, hasMetadata := fields["metadata"]
	hasVersion := u.GetAPIVersion() != ""
	hasKind := u.GetKind() != ""
	items, hasItems := fields["items"].([]any)
	switch {
	case toolGroups.MatchString(u.GetAPIVersion()) || u.GetKind() == "Config" && !hasMetadata:
		s.report(Skipped, name, "a tool's configuration ("+u.GetAPIVersion()+" "+u.GetKind()+")")
	case hasItems && strings.HasSuffix(u.GetKind(), "List"):
		for _, item := range items {
			objects = append(objects, s.objectsIn(name, item)...)
		}
	case hasVersion && hasKind:
		return []Object{s.newObject(name, u)}
	case hasMetadata && hasKind:
		s.report(Rejected, name, "apiVersion not set")
	case hasMetadata && hasVersion:
		s.report(Rejected, name, "kind not set")
	default:
		s.report(Skipped, name, "not a manifest")
	}
	return objects
}

// skipQuoted skips a file that has manifests in its text, and remembers their kinds.
func (s *Set) skipQuoted(name string, text []byte, reason string) {
	s.report(Skipped, name, reason)
	for _, match := range topLevelKind.FindAllSubmatch(text, -1) {
		if !toolGroups.Match(match[1]) {
			s.quoted[string(match[2])] = name
		}
	}
}

// noteCommands looks for what a script or README does with kubectl beyond applying the files as they are.
func (s *Set) noteCommands(name string, text []byte) {
	for _, match := range createCommand.FindAllSubmatch(text, -1) {
		kind := "ConfigMap"
		if bytes.HasPrefix(match[1], []byte("secret")) {
			kind = "Secret"
		}
		s.quoted[kind] = name
	}
	for _, match := range namespaceFlag.FindAllSubmatch(text, -1) {
		if bytes.Contains(match[0], []byte(" apply ")) || bytes.Contains(match[0], []byte(" set-context ")) {
			s.flagged = cmp.Or(s.flagged, string(match[1]))
		}
	}
}
