package main

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

var (
	// A gate's entry has one specification, or a list with one for each version that changed it.
	gateEntry = regexp.MustCompile(`(?m)^\t(?:\w+\.)?(\w+): +\{(?:Default:.*|\n(?s:.*?)\n\t\},)`)
	gateSpec  = regexp.MustCompile(`(?:"1\.(\d+)"\), )?\bDefault: (true|false)(?:.*MinCompat.*"1\.(\d+)")?`)
	gateUse   = regexp.MustCompile(`features\.(\w+)`)
)

// readGates reads the defaults of the feature gates from the source, because only newer versions publish a list.
func (r *release) readGates(kubernetes string) error {
	r.gates = map[string]bool{}
	err := eachSource(filepath.Join(kubernetes, "pkg/features"), func(source string) {
		for _, entry := range gateEntry.FindAllStringSubmatch(source, -1) {
			for _, spec := range gateSpec.FindAllStringSubmatch(entry[0], -1) {
				since, _ := strconv.Atoi(spec[1])      // 0 if it has no version
				compatible, _ := strconv.Atoi(spec[3]) // by default, a server stays compatible with its predecessor
				if since <= r.minor && compatible < r.minor {
					r.gates[entry[1]] = spec[2] == "true"
				}
			}
		}
	})
	if err != nil {
		return err
	}
	if len(r.gates) < 100 {
		return fmt.Errorf("found only %d feature gates; the format of pkg/features has changed", len(r.gates))
	}
	r.apiGates = map[string]bool{}
	for _, dir := range []string{"pkg/api", "pkg/apis", "pkg/registry"} {
		err := eachSource(filepath.Join(kubernetes, dir), func(source string) {
			for _, use := range gateUse.FindAllStringSubmatch(source, -1) {
				r.apiGates[use[1]] = true
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// eachSource visits the text of the Go files in and below dir, except for tests.
func eachSource(dir string, visit func(source string)) error {
	return filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !isSource(path) {
			return err
		}
		text, err := os.ReadFile(path)
		if err == nil {
			visit(string(text))
		}
		return err
	})
}

func isSource(path string) bool {
	return strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go")
}
