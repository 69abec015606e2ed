package manifests

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textfile"
	"kuberow/walkthrough/classroom/internal/folder"
)

// Options are a lab's settings.
type Options struct {
	Folder    string // if set, only what is inside a folder of this name counts
	Namespace string // for objects that name none; empty means default

	// With either, only these files and the output of these charts count. Both are patterns for [Matches].
	Files []string
	Chart string

	Starters [][]byte // what the lab handed out, which is not the student's work
}

// A Set is what Parse found in a submission.
type Set struct {
	Findings []Finding
	Unparsed []Unparsed

	options  Options
	files    Files
	objects  []Object
	unlisted []Object        // in a kustomization's folder, but not used by it
	rejected map[string]bool // by canonical form
	graded   map[string]bool // the files that have objects, or that a kustomization reads
	bypassed string          // a kustomization that lost its files, and so does not replace those next to it

	inputs map[string][]string // the files that each kustomization reads
	charts []string            // the folders that [Set.Render] renders

	unbuilt []string // why the grader could not process a file, which may hold anything
}

const notApplied = "documents, scripts, examples and backups are not applied"

var (
	dataExtensions   = []string{".yaml", ".yml", ".json"}
	scriptExtensions = []string{".sh", ".bash", ".ps1", ".bat", ".cmd"}
	// Files with these extensions are not applied even if they parse.
	inertExtensions = []string{".md", ".sh", ".bak", ".old", ".orig", ".save", ".example", ".sample", ".disabled"}

	// toolGroups have configuration files that look like objects.
	toolGroups = lazyregexp.New(`^(kind\.(x-|sigs\.)k8s\.io|k3d\.io|eksctl\.io|skaffold|backstage\.io|` +
		`(kubeadm|kops|audit|.*\.config)\.k8s\.io)/`)

	kindField     = lazyregexp.New(`(?i)\bkind["']?\s*:\s*["']?(\w+)`)
	metadataField = lazyregexp.New(`(?i)\bmetadata["']?\s*:`)
	labSetting    = lazyregexp.New(`(?m)^manifests: true`)
)

// Parse finds the objects in a submission. It fails only if the submission exceeds a limit.
// While it builds a kustomization, the whole process can neither find programs nor use the default HTTP client.
func Parse(files Files, options Options) (*Set, error) {
	s := &Set{options: options, files: files, rejected: map[string]bool{}}
	for _, name := range slices.Sorted(maps.Keys(files.Unread)) {
		err := files.Unread[name]
		s.report(Skipped, name, err.Error())
		if s.inScope(name) && !errors.Is(err, errLink) && !errors.Is(err, errFileSize) { // the manual rules these out
			s.unbuilt = append(s.unbuilt, name+" could not be read")
		}
	}
	names := slices.Sorted(maps.Keys(files.Content))
	used, failed := s.addKustomizations(names)
	s.findCharts(names, used)
	s.graded = maps.Clone(used)
	if i := slices.IndexFunc(failed, s.lostItsFiles); i >= 0 {
		s.bypassed = failed[i].name
		s.unbuilt = append(s.unbuilt, s.bypassed+" needs files or folders that the upload lacks")
	}
	for _, name := range names {
		if !used[name] {
			s.addFile(name)
		}
	}
	for _, b := range failed { // now that the other files are known
		s.rejectKustomization(b)
	}
	if err := s.checkCount(); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *Set) checkCount() error {
	if len(s.objects)+len(s.unlisted) > maxObjects {
		return fmt.Errorf("it exceeds the limit of %d objects", maxObjects)
	}
	return nil
}

// Unselected is the message about a file that [Options] does not name.
const Unselected = "not among the files that the lab grades"

// Uses reports whether the options name a file, or a chart or kustomization reads it.
func (s *Set) Uses(name string) bool { return s.graded[name] || s.options.selects(name) }

func (o Options) selects(name string) bool {
	return o.Files == nil && o.Chart == "" || slices.ContainsFunc(o.Files, func(p string) bool { return Matches(p, name) })
}

// Empty reports whether the submission has no manifest, not even an invalid one.
func (s *Set) Empty() bool {
	rejected := slices.ContainsFunc(s.Findings, func(f Finding) bool { return f.Type == Rejected })
	return len(s.objects)+len(s.unlisted) == 0 && !rejected
}

// Unfinished returns a kustomization or file that the grader could not process and that may hold anything, or "".
func (s *Set) Unfinished() string {
	if len(s.unbuilt) == 0 {
		return ""
	}
	return s.unbuilt[0]
}

func (s *Set) report(kind, subject, message string) {
	s.Findings = append(s.Findings, NewFinding(kind, subject, message))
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
	if !s.options.selects(name) {
		return Unselected
	}
	lab := s.enclosing(name, "lab.yaml")
	if path.Dir(lab) != "." && labSetting().Match(s.files.Content[lab]) { // a copy for the student's CI
		return "part of the lab"
	}
	return ""
}

func resemblesManifest(text []byte) bool {
	text = textfile.PlainSpaces(withoutNULs(text))
	return metadataField().Match(text) && kindField().Match(text)
}

func (s *Set) isStarter(name string) bool {
	isSame := func(starter []byte) bool { return bytes.Equal(starter, s.files.Content[name]) }
	return slices.ContainsFunc(s.options.Starters, isSame)
}

func (s *Set) addFile(name string) {
	isData := hasExtension(name, dataExtensions)
	text := decodeText(s.files.Content[name])
	if reason := s.exclusion(name); reason != "" {
		if isData {
			s.report(Skipped, name, reason)
		}
		return
	}
	hasVersion := bytes.Contains(withoutNULs(text), []byte("apiVersion"))
	chart := s.enclosing(name, "Chart.yaml")
	switch {
	case chart != "" && strings.HasPrefix(name, path.Join(path.Dir(chart), "templates")+"/"):
		if resemblesManifest(text) {
			s.report(Skipped, name, "a Helm template, in a chart that the lab does not name")
		}
	case !isData && (!hasVersion || !resemblesManifest(text)):
		if hasExtension(name, scriptExtensions) || path.Base(name) == "Makefile" {
			s.report(Skipped, name, notApplied)
		}
	case !hasVersion && !bytes.Contains(text, []byte("kind")):
		s.report(Skipped, name, "not a manifest")
	case hasExtension(name, inertExtensions) || folder.IsLeftover(name, nil):
		s.report(Skipped, name, notApplied)
	default:
		s.addDocuments(name, text, isData)
	}
}

func (s *Set) addDocuments(name string, text []byte, isData bool) {
	if separatorWithCR().Match(text) {
		s.report(Skipped, name, "kubectl cannot split documents whose lines end in CR alone; save it with LF or CRLF")
	}
	var objects []Object
	for _, d := range documents(text) {
		switch {
		case d.err == nil:
			objects = append(objects, s.objectsIn(name, &d, d.value)...)
		case !resemblesManifest(d.text):
			s.report(Skipped, name, "not a manifest: "+d.err.Error())
		case bytes.Contains(d.text, []byte("{{")):
			s.report(Skipped, name, "a template, or invalid: "+d.err.Error())
			if kindLine().Match(d.text) { // otherwise the objects are nested, as in a playbook
				s.addUnparsed(d.placeIn(name), d.text)
			}
		case isData:
			s.rejectSyntax(name, &d)
		default:
			s.report(Skipped, name, "not a YAML or JSON file")
		}
	}
	kustomization := s.enclosing(name, kustomizationNames...)
	if kustomization != "" && kustomization != s.bypassed && s.inScope(kustomization) && s.options.selects(kustomization) {
		s.unlisted = append(s.unlisted, objects...)
		if len(objects) > 0 {
			s.report(Skipped, name, "not in the output of "+kustomization)
		}
		return
	}
	if objects != nil {
		s.graded[name] = true
	}
	s.objects = append(s.objects, objects...)
}

// objectsIn returns the object that a document defines, or the items of a list. The output of a kustomization has
// no document.
func (s *Set) objectsIn(name string, d *document, value any) (objects []Object) {
	fields, _ := value.(map[string]any)
	u := &unstructured.Unstructured{Object: fields}
	_, hasMetadata := fields["metadata"]
	hasVersion := u.GetAPIVersion() != ""
	hasKind := u.GetKind() != ""
	items, hasItems := fields["items"].([]any)
	switch {
	case toolGroups().MatchString(u.GetAPIVersion()) || u.GetKind() == "Config" && !hasMetadata:
		s.report(Skipped, name, "a tool's configuration ("+u.GetAPIVersion()+" "+u.GetKind()+")")
	case hasItems && strings.HasSuffix(u.GetKind(), "List"):
		for _, item := range items {
			objects = append(objects, s.objectsIn(name, d, item)...)
		}
	case hasVersion && hasKind:
		return []Object{s.newObject(name, d, u)}
	case hasMetadata && hasKind:
		s.rejectDocument(name, d, notSet("apiVersion", fields))
	case hasMetadata && hasVersion:
		s.rejectDocument(name, d, notSet("kind", fields))
	case d.oddSpace(name) != nil && resemblesManifest(d.text):
		s.rejectDocument(name, d, "not an object")
	default:
		s.report(Skipped, name, "not a manifest")
	}
	return objects
}
