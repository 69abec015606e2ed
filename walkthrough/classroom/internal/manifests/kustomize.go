package manifests

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/kustomize/kyaml/openapi"

	"kuberow/internal/base/lazyregexp"
)

var kustomizationNames = konfig.RecognizedKustomizationFileNames()

// A kustomizeRun is the result of building one kustomization.
type kustomizeRun struct {
	name   string
	files  *memoryFiles
	output []byte
	err    error
}

// addKustomizations adds the output of each kustomization that no other includes. It returns the files they used.
func (s *Set) addKustomizations(names []string) (used map[string]bool, failed []kustomizeRun) {
	forgetSchemas()
	var runs []kustomizeRun
	used = map[string]bool{}
	s.inputs = map[string][]string{}
	for _, name := range names {
		if !slices.Contains(kustomizationNames, path.Base(name)) || s.exclusion(name) != "" {
			continue
		}
		files := &memoryFiles{FileSystem: filesys.MakeFsInMemory(), content: s.files.Content}
		output, err := build(files, path.Dir(name))
		runs = append(runs, kustomizeRun{name, files, output, err})
		for _, file := range files.read {
			if err == nil && file != name {
				used[file] = true
			}
		}
	}
	for _, r := range runs {
		if used[r.name] {
			continue
		}
		used[r.name] = true
		s.inputs[r.name] = r.files.read
		if r.err != nil {
			failed = append(failed, r)
		}
		for _, d := range documents(r.output) {
			s.objects = append(s.objects, s.objectsIn(r.name, nil, d.value)...)
		}
	}
	return used, failed
}

// rejectKustomization tells the student's mistakes from what only the grader cannot build. Kustomize flattens its
// errors to text, so this looks at the files that it read.
func (s *Set) rejectKustomization(r kustomizeRun) {
	for _, name := range r.files.read {
		if feature := s.disabledFeature(name); feature != "" {
			s.report(Rejected, r.name, "the grader does not "+feature+"; commit the output instead")
			s.unbuilt = append(s.unbuilt, r.name+" was not built, because the grader does not "+feature)
			return
		}
	}
	s.report(Rejected, r.name, strings.ReplaceAll(r.err.Error(), mountPoint+"/", ""))
}

// remotePath matches a URL, or the host with which Kustomize lets one begin.
var remotePath = lazyregexp.New(`://|^git@|^github\.com[/:]`)

// disabledFeature returns what the grader would have to do for a file, if it is a kustomization.
func (s *Set) disabledFeature(name string) string {
	var k types.Kustomization
	if !slices.Contains(kustomizationNames, path.Base(name)) || k.Unmarshal(decodeText(s.files.Content[name])) != nil {
		return ""
	}
	k.FixKustomization() // moves the deprecated fields
	paths := slices.Concat(k.Resources, k.Components, k.Crds)
	for _, patch := range k.Patches {
		paths = append(paths, patch.Path)
	}
	switch {
	case len(k.HelmCharts) > 0:
		return "render Helm charts"
	case slices.ContainsFunc(paths, remotePath().MatchString):
		return "fetch remote files"
	case len(k.Generators) > 0:
		return "run plugins"
	}
	return ""
}

// build uses Kustomize's defaults, which disable plugins and Helm.
func build(files filesys.FileSystem, dir string) (output []byte, err error) {
	defer goOffline()()
	defer func() {
		if reason := recover(); reason != nil { // as some malformed patches cause
			err = fmt.Errorf("kustomize failed: %v", reason)
		}
	}()
	objects, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(files, path.Join(mountPoint, dir))
	if err != nil {
		return nil, err
	}
	return objects.AsYaml()
}

var (
	errRemote = errors.New("remote bases and files are not fetched")
	offline   sync.Mutex
)

// forgetSchemas undoes the openapi field of an earlier submission, which Kustomize keeps in global variables.
func forgetSchemas() {
	offline.Lock() // every build holds it
	defer offline.Unlock()
	openapi.ResetOpenAPI()
}

// goOffline takes away Kustomize's two ways to the network, for which it has no option: git, and the default HTTP
// transport. Checking the kustomization would not do, because any path may be a URL, even in an inline transformer.
func goOffline() (restore func()) {
	offline.Lock()
	transport := http.DefaultTransport
	programs := os.Getenv("PATH")
	http.DefaultTransport = noTransport{}
	_ = os.Setenv("PATH", "") // fails only for an invalid name or value
	return func() {
		_ = os.Setenv("PATH", programs)
		http.DefaultTransport = transport
		offline.Unlock()
	}
}

type noTransport struct{}

func (noTransport) RoundTrip(*http.Request) (*http.Response, error) { return nil, errRemote }

// mountPoint is below the root, so that ../ leads out of the submission and finds nothing.
const mountPoint = "/submission"

// memoryFiles shows Kustomize only the submission. The methods that a build does not use go to an empty file system.
type memoryFiles struct {
	filesys.FileSystem
	content map[string][]byte
	read    []string
	missed  []string
}

func (m *memoryFiles) key(name string) string {
	return strings.TrimPrefix(path.Clean("/"+filepath.ToSlash(name)), mountPoint+"/")
}

func (m *memoryFiles) ReadFile(name string) ([]byte, error) {
	content, found := m.content[m.key(name)]
	if !found {
		return nil, fmt.Errorf("%s: %w", name, fs.ErrNotExist)
	}
	m.read = append(m.read, m.key(name))
	return content, nil
}

func (m *memoryFiles) Exists(name string) bool {
	_, found := m.content[m.key(name)]
	return found || m.IsDir(name)
}

func (m *memoryFiles) IsDir(name string) bool {
	prefix := m.key(name) + "/"
	for file := range m.content {
		if strings.HasPrefix(file, prefix) {
			return true
		}
	}
	return m.key(name) == mountPoint
}

func (m *memoryFiles) CleanedAbs(name string) (filesys.ConfirmedDir, string, error) {
	name = filepath.Clean(name)
	switch {
	case m.IsDir(name):
		return filesys.ConfirmedDir(name), "", nil
	case m.Exists(name):
		return filesys.ConfirmedDir(filepath.Dir(name)), filepath.Base(name), nil
	}
	m.missed = append(m.missed, m.key(name))
	return "", "", fmt.Errorf("%s is not in the submission: %w", name, fs.ErrNotExist)
}
