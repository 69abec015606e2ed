package main

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

const resultsDir = "golden/internal/matrix/results"

// A result is one run of a suite on an engine.
type result struct {
	Engine, System, Cgroup, Suite, Date string
	Passed, Skipped, Failed             int
	Broken                              bool `json:",omitempty"` // the run failed in a way that the counts do not show
}

var separators = regexp.MustCompile(`[^a-z0-9.]+`)

// save writes a file for each result, so that runs on different branches merge.
func (r *result) save(root string) error {
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	key := strings.Join([]string{r.Engine, r.System, r.Cgroup, r.Suite}, " ")
	engine := separators.ReplaceAllString(strings.ToLower(r.Engine), "-")
	name := fmt.Sprintf("%s-%08x.json", strings.Trim(engine, "-"), crc32.ChecksumIEEE([]byte(key)))
	return os.WriteFile(filepath.Join(root, resultsDir, name), append(text, '\n'), 0o644)
}

func readResults(root string) ([]result, error) {
	files, err := os.ReadDir(filepath.Join(root, resultsDir))
	if err != nil {
		return nil, err
	}
	results := make([]result, len(files))
	for i, file := range files {
		text, err := os.ReadFile(filepath.Join(root, resultsDir, file.Name()))
		if err == nil {
			err = json.Unmarshal(text, &results[i])
		}
		if err != nil {
			return nil, fmt.Errorf("read the result %s: %w", file.Name(), err)
		}
	}
	return results, nil
}

func (r result) summary() string {
	text := fmt.Sprint(r.Passed, " passed")
	if r.Skipped > 0 {
		text += fmt.Sprint(", ", r.Skipped, " skipped")
	}
	if r.Failed > 0 {
		text += fmt.Sprint(", ", r.Failed, " failed")
	}
	if r.Broken {
		text += "; the run failed"
	}
	return text
}
