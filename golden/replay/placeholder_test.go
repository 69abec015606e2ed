package replay

import (
	"slices"
	"strings"
	"testing"
)

// In the expected commands, URL marks the braces that are placeholders. A recorded command must expand the same way.
func TestPlaceholder(t *testing.T) {
	for _, want := range [][]string{
		{"curl", "-s", "URL/api", "URL/version?a={}&b=1"},
		{"sh", "-c", `curl "URL/api" && A=URL/apis client --server URL; echo {}`},
		{"client", "--server=URL", "--url=URL/api", "-s", "URL", "--kube-apiserver", "URL"},
		{"kubectl", "patch", "cm", "a", "-p", "{}", "--patch={}"},
		{"kubectl", "patch", "-p", `{"emptyDir":{},"a": {},"b":"{}/c","d": "{}/e","f":["{}/g", "{}/h"]}`},
		{"kubectl", "create", "--from-literal=app.json={}", "--from-literal=path={}/x", "CONFIG={}", "emptyDir: {}"},
		{"find", ".", "-exec", "cp", "{}", "old/{}/copy", ";"},
	} {
		args := slices.Clone(want)
		for i := range args {
			args[i] = strings.ReplaceAll(args[i], "URL", "{}")
		}
		if got := expandLine(commandLine(args), "URL"); got != commandLine(want) {
			t.Errorf("recorded: got %s, want %s", got, commandLine(want))
		}
		expandArgs(args, "URL")
		if !slices.Equal(args, want) {
			t.Errorf("got %q, want %q", args, want)
		}
	}
}
