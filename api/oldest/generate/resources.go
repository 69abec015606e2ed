package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// resourceGates names the gates of resources in stable API versions, which are otherwise on by default. Upstream
// has no marker for them; see the conditions in pkg/registry/*/rest.
var resourceGates = map[string][]string{
	"v1/pods/dynamic": {"DynamicContainers"},
	"v1/pods/resize":  {"InPlacePodVerticalScaling"},
}

var resourcePath = regexp.MustCompile(
	`^/apis?/((?:[^/]+/)?v\d+)/(?:namespaces/\{namespace\}/)?([a-z]+)(?:/\{name\}(/[a-z]+)?)?$`)

// readResources reads the stable resources from the OpenAPI document, which upstream generates with all gates on.
func (r *release) readResources(kubernetes string) error {
	text, err := os.ReadFile(filepath.Join(kubernetes, "api/openapi-spec/swagger.json"))
	if err != nil {
		return err
	}
	var document struct{ Paths map[string]struct{} }
	if err := json.Unmarshal(text, &document); err != nil {
		return err
	}
	r.resources = map[string][]string{}
	for path := range document.Paths {
		parts := resourcePath.FindStringSubmatch(path)
		if parts != nil && !strings.Contains(path, "/watch/") {
			name := parts[1] + "/" + parts[2] + parts[3]
			r.resources[name] = resourceGates[name]
		}
	}
	return nil
}
