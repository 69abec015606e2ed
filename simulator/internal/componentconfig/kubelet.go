package componentconfig

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"kuberow/internal/base/yamllimit"
)

var kubeletTypes = sync.OnceValue(func() map[string]string { return typesOf("KubeletConfiguration") })

// KubeletFile is a parsed KubeletConfiguration.
type KubeletFile struct {
	Values  map[string]json.RawMessage // by path, such as authorization.mode
	Unknown []string                   // paths that a real kubelet would log and skip
}

// ParseKubelet fails if a setting has the wrong type.
func ParseKubelet(text []byte) (*KubeletFile, error) {
	var fields map[string]json.RawMessage
	if err := yamllimit.Unmarshal(text, &fields); err != nil {
		return nil, err
	}
	f := &KubeletFile{Values: map[string]json.RawMessage{}}
	return f, f.add("", fields)
}

func (f *KubeletFile) add(prefix string, fields map[string]json.RawMessage) error {
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		path := prefix + key
		kind := kubeletTypes()[path]
		if kind == "" || strings.Contains(key, ".") {
			f.Unknown = append(f.Unknown, path)
			continue
		}
		nested, err := decode(kind, fields[key])
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		if kind != "object" {
			f.Values[path] = fields[key]
		} else if err := f.add(path+".", nested); err != nil {
			return err
		}
	}
	return nil
}

// decode checks the type of a value, and returns its fields if it has any.
func decode(kind string, value json.RawMessage) (fields map[string]json.RawMessage, err error) {
	duration := "0s" // null leaves it
	targets := map[string]any{
		"any": new(any), "bool": new(bool), "int": new(int64), "float": new(float64), "string": new(string),
		"list": new([]any), "duration": &duration, "map": &fields, "object": &fields,
	}
	if err := json.Unmarshal(value, targets[kind]); err != nil {
		return nil, err
	}
	_, err = parseValue("duration", duration)
	return fields, err
}
