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

// The directories of the results, relative to the repository. Each result is a file NAME.json.
const (
	ResultsDir = "golden/internal/measure/results"
	EnginesDir = "golden/internal/matrix/results"
)

// A Store holds the committed results.
type Store struct {
	Results map[string]Result // by name

	root    string
	engines map[string]EngineResult
}

// Load reads all results.
func Load(root string) (*Store, error) {
	results, err := readAll[Result](filepath.Join(root, ResultsDir))
	if err != nil {
		return nil, err
	}
	engines, err := readAll[EngineResult](filepath.Join(root, EnginesDir))
	if err != nil {
		return nil, err
	}
	return &Store{results, root, engines}, nil
}

// Record replaces a step's result, even with a worse one, and updates the manual. It changes nothing if the manual
// cannot be written from the new result.
func Record(root, name string, r Result) error {
	s, err := Load(root)
	if err != nil {
		return err
	}
	s.Results[name] = r
	return s.save(ResultsDir, name, r)
}

// RecordEngine is like Record, for a row in the table of engines.
func RecordEngine(root string, r EngineResult) error {
	s, err := Load(root)
	if err != nil {
		return err
	}
	s.engines[r.name()] = r
	return s.save(EnginesDir, r.name(), r)
}

func (s *Store) save(dir, name string, result any) error {
	pages, err := s.Outdated()
	if err != nil {
		return err
	}
	data, err := json.MarshalIndent(result, "", "  ")
	if err != nil {
		return err
	}
	// The result comes first, because the pages can be written again from it.
	file := atomicfile.File{Path: filepath.Join(s.root, dir, name+".json"), Data: append(data, '\n')}
	return write(append([]atomicfile.File{file}, pages...))
}

func write(files []atomicfile.File) error {
	return atomicfile.WriteAll(files, atomicfile.Options{Perm: 0o644, KeepPerm: true, NoSync: true})
}

func readAll[T any](dir string) (map[string]T, error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	results := map[string]T{}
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
		decoder.DisallowUnknownFields() // a misspelled Transcribed or FailedTests must not read as a clean run
		var result T
		if err := decoder.Decode(&result); err != nil {
			return nil, fmt.Errorf("read the result %s: %w", file.Name(), err)
		}
		results[name] = result
	}
	return results, nil
}
