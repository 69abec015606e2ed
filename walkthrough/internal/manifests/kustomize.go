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
	"sigs.k8s.io/kustomize/kyaml/filesys"
)

var kustomizationNames = konfig.RecognizedKustomizationFileNames()

// addKustomizations adds the output of each kustomization that no other includes. It returns the files they used.
func (s *Set) addKustomizations(names []string) (used map[string]bool) {
	type result struct {
		name   string
		output []byte
		err    error
	}
	var results []result
	used = map[string]bool{}
	for _, name := range names {
		if !slices.Contains(kustomizationNames, path.Base(name)) || s.exclusion(name) != "" {
			continue
		}
		files := &memoryFiles{FileSystem: filesys.MakeFsInMemory(), content: s.files.Content}
		output, err := build(files, path.Dir(name))
		results = append(results, result{name, output, err})
		for _, file := range files.read {
			if err == nil && file != name {
				used[file] = true
			}
		}
	}
	for _, r := range results {
		if used[r.name] {
			continue
		}
		used[r.name] = true
		if r.err != nil {
			s.rejectKustomization(r.name, r.err)
		}
		for _, d := range documents(r.output) {
			s.objects = append(s.objects, s.objectsIn(r.name, d.value)...)
		}
	}
	return used
}

func (s *Set) rejectKustomization(name string, err error) {
	message := strings.ReplaceAll(err.Error(), mountPoint+"/", "")
	// Kustomize flattens its errors to text.
	if strings.Contains(message, errRemote.Error()) || strings.Contains(message, "no 'git' program") {
		message = errRemote.Error() + "; copy them into the repository"
		s.Gaps = append(s.Gaps, name+" needs remote files")
	}
	s.report(Rejected, name, message)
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
	if hasExtension(name, dataExtensions) {
		return decodeText(content), nil
	}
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
	return "", "", fmt.Errorf("%s is not in the submission: %w", name, fs.ErrNotExist)
}
