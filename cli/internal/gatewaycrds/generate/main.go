// Command generate copies the standard CRDs out of the Gateway API module, which does not embed them. It keeps only
// the first paragraph of each description, and omits the admission policy that forbids installing older releases.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"sigs.k8s.io/yaml"
)

func main() {
	if err := generate(); err != nil {
		log.Fatal(err)
	}
}

func generate() error {
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "sigs.k8s.io/gateway-api").Output()
	if err != nil {
		return fmt.Errorf("find the module: %w", err)
	}
	paths, _ := filepath.Glob(filepath.Join(strings.TrimSpace(string(dir)), "config/crd/standard/*.yaml"))
	if len(paths) == 0 {
		return errors.New("the module has no CRDs; run go mod download")
	}
	var lines []byte
	for _, path := range paths {
		var crd map[string]any
		data, err := os.ReadFile(path)
		if err := errors.Join(err, yaml.Unmarshal(data, &crd)); err != nil {
			return fmt.Errorf("read %s: %w", path, err)
		}
		if crd["kind"] == "CustomResourceDefinition" {
			delete(crd, "status")
			shorten(crd)
			line, _ := json.Marshal(crd) // it was decoded from JSON
			lines = append(append(lines, line...), '\n')
		}
	}
	return os.WriteFile("crds.jsonl", lines, 0o644)
}

func shorten(value any) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			shorten(item)
		}
	case map[string]any:
		for _, item := range value {
			shorten(item)
		}
		if text, ok := value["description"].(string); ok {
			value["description"], _, _ = strings.Cut(text, "\n\n")
		}
	}
}
