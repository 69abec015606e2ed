package integration

import (
	"strings"
	"testing"
)

func TestYAMLAliasLimit(t *testing.T) {
	s := startWithFreeField(t)
	widget := func(aliases int) string {
		return widgetWith("a", "[&a "+strings.Repeat("x", 10_000)+strings.Repeat(", *a", aliases)+"]")
	}
	const configMaps, yaml, apply = "/api/v1/namespaces/default/configmaps", "yaml", "apply-patch+yaml"
	if code, text := s.Do("POST", widgets, widget(3), "Content-Type", "application/yaml"); code != 201 {
		t.Fatalf("a few aliases: status %d: %.300s", code, text)
	}
	for _, r := range []struct{ method, path, mediaType string }{
		{"POST", widgets, yaml},
		{"PUT", widgets + "/a", yaml},
		{"PATCH", widgets + "/a?fieldManager=test", apply},
		{"DELETE", widgets + "/a", yaml},
		{"POST", configMaps, yaml},
		{"PATCH", configMaps + "/a?fieldManager=test", apply},
	} {
		code, text := s.Do(r.method, r.path, widget(400), "Content-Type", "application/"+r.mediaType)
		if code != 400 || !strings.Contains(text, "aliases may add at most 3 MiB") {
			t.Errorf("%s %s: status %d: %.300s", r.method, r.path, code, text)
		}
	}
}
