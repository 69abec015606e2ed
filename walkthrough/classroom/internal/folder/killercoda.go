package folder

// Users are promised that a scenario reaches only the simulator. Its author must not get around that by adding a
// lesson.yaml or a task.md, so such a folder is trusted only with --trust.

import (
	"encoding/json"
	"io/fs"
	"os"
	"path"
	"strings"

	"kuberow/internal/base/textfile"
)

// HasScenario reports whether there is a scenario at any depth, valid or not.
func HasScenario(files map[string][]byte) bool {
	for name, data := range files {
		if isIndex(name) && !isOtherJSON(name, data) {
			return true
		}
	}
	return false
}

// HidesScenario looks in a folder on disk, including the links and hidden folders that reading an exercise skips.
// It is false for any other source.
func HidesScenario(dir string) (found bool) {
	files := os.DirFS(dir)
	_ = fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, unreadable error) error {
		if unreadable == nil && !entry.IsDir() && isIndex(name) && mayBeScenario(files, name) {
			found = true
			return fs.SkipAll
		}
		return nil
	})
	return found
}

func isIndex(name string) bool { return strings.EqualFold(path.Base(name), "index.json") }

func mayBeScenario(files fs.FS, name string) bool {
	const maxBytes = 16 << 20
	if info, err := fs.Stat(files, name); err != nil || !info.Mode().IsRegular() || info.Size() > maxBytes {
		return true
	}
	data, err := fs.ReadFile(files, name)
	return err != nil || !isOtherJSON(name, data)
}

// isOtherJSON recognizes a starter file that only shares the name. A file that cannot be parsed may be a scenario.
func isOtherJSON(name string, data []byte) bool {
	text, err := textfile.Decode(name, data)
	if err != nil || !json.Valid(text) {
		return false
	}
	var index struct{ Details, Backend json.RawMessage }
	isObject := json.Unmarshal(text, &index) == nil
	return !isObject || index.Details == nil && index.Backend == nil
}
