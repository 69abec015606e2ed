// Package killercoda recognizes a scenario among the files of a lesson or lab.
//
// Users are promised that a scenario reaches only the simulator. Its author must not get around that by adding a
// lesson.yaml or a task.md, so such a folder is trusted only with --trust.
package killercoda

import (
	"encoding/json"
	"path"
	"strings"

	"kuberow/internal/base/textfile"
)

// HasScenario reports whether there is a scenario at any depth, valid or not.
func HasScenario(files map[string][]byte) bool {
	for name, data := range files {
		if strings.EqualFold(path.Base(name), "index.json") && !isOtherJSON(name, data) {
			return true
		}
	}
	return false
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
