package figures

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"kuberow/internal/base/atomicfile"
)

// ResultsDir holds each result as a file NAME.json. It is relative to the repository.
const ResultsDir = "test/measure/results"

// A Store holds the committed results.
type Store struct {
	Results map[string]Result // by name

	root string
}

// Load reads all results.
func Load(root string) (*Store, error) {
	results, err := readAll(filepath.Join(root, ResultsDir))
	if err != nil {
		return nil, err
	}
	return &Store{results, root}, nil
}

// Record replaces a step's result, even with a worse one, and updates the manual. It changes nothing if the manual
// cannot be written from the new result.
func Record(root, name string, r Result) error {
	s, err := Load(root)
	if err != nil {
		return err
	}
	s.Results[name] = r
	pages, err := s.Outdated()
	if err != nil {
		return err
	}
	data, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	// The result comes first, because the pages can be written again from it.
	file := atomicfile.File{Path: filepath.Join(root, ResultsDir, name+".json"), Data: append(data, '\n')}
	return write(append([]atomicfile.File{file}, pages...))
}

func write(files []atomicfile.File) error {
	return atomicfile.WriteAll(files, atomicfile.Options{Perm: 0o644, KeepPerm: true, NoSync: true})
}

func readAll(dir string) (map[string]Result, error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	results := map[string]Result{}
	for _, file := range files {
		name, isResult := strings.CutSuffix(file.Name(), ".json")
		if !isResult {
			continue
		}
		data, err := os.ReadFile(filepath.Join(dir, file.Name()))
		if err != nil {
			return nil, err
		}
		decoder := json.NewDecoder(bytes.NewReader(data))
		decoder.DisallowUnknownFields() // a misspelled FailedTests must not read as a clean run
		var result Result
		if err := decoder.Decode(&result); err != nil {
			return nil, fmt.Errorf("read the result %s: %w", file.Name(), err)
		}
		results[name] = result
	}
	return results, nil
}
