package replay

import (
	"encoding/base64"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kuberow/golden/wire"
)

// A recording replays on another cluster. When the client has changed, one line and one field are named, and the file stays as it was.
func TestAChangedClientIsNamedByOneLineAndOneField(t *testing.T) {
	file := filepath.Join(t.TempDir(), "keeper.txt")
	const recorded = "# What keep does.\n! \"$CLIENT\" prepare\n$ \"$CLIENT\" keep\n"
	if err := os.WriteFile(file, []byte(recorded), 0o600); err != nil {
		t.Fatal(err)
	}
	replay := func(update bool, env ...string) string {
		t.Helper()
		_, config := start(t)
		var out strings.Builder
		p := Replay{Config: config, Env: append(os.Environ(), append(env, "CLIENT="+os.Args[0])...), Update: update, Out: &out}
		same, err := p.File(t.Context(), file)
		if err != nil || same != (len(env) == 0) {
			t.Errorf("%v: same %v, %v\n%s", env, same, err, &out)
		}
		return out.String()
	}
	replay(true)
	text := readFile(t, file)
	for bug, want := range map[string]string{
		"":          `^All 4 requests are as recorded.\n`,
		"PORT=8080": `keeper.txt:\d+: POST \S+/services \(kept\)\n  - spec.ports\[0\].port: 80\b.*\n  \+ .*: 8080(?s:.*)\n1 diff`,
		"FORGET=1":  `keeper.txt:\d+: PATCH \S+/configmaps/web was recorded but not sent`,
		"ORDER=1":   `keeper.txt:\d+: POST \S+/configmaps \(kept\)\n  now comes before line \d+, POST \S+/services`,
	} {
		if got := replay(false, strings.Fields(bug)...); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s: want %s in\n%s", bug, want, got)
		}
	}
	if after, err := os.ReadFile(file); err != nil || string(after) != text {
		t.Errorf("replay changed the file: %v\n%s", err, after)
	}
}

// What was in a Secret is in no recording: not as it was, not in base64, not in what the command printed.
func TestSecretsStayOutOfRecordings(t *testing.T) {
	_, config := start(t)
	file := filepath.Join(t.TempDir(), "secrets.txt")
	cmd := exec.Command(os.Args[0], "secrets")
	cmd.Env = os.Environ()
	cmd.Stdout = io.Discard
	cmd.Stderr = io.Discard
	var shown strings.Builder
	s := wire.NewScreen(&shown, cmd.Args)
	s.Whole = true
	if exit, err := (&Command{Screen: s, Config: config, Record: file}).Run(t.Context(), cmd); err != nil || exit != 0 {
		t.Fatalf("exit status %d, %v\n%s", exit, err, &shown)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if n := strings.Count(string(text), "<secret:"); n < 2*len(hidden) {
		t.Errorf("%d names of secrets: the test has seen none", n)
	}
	for name, value := range hidden {
		for _, form := range append(strings.Split(strings.TrimSpace(value), "\n"), base64.StdEncoding.EncodeToString([]byte(value)), strings.ReplaceAll(value, `"`, `\"`)) {
			if strings.Contains(string(text), form) || strings.Contains(shown.String(), form) {
				t.Errorf("%s is there as %q", name, form)
			}
		}
	}
	if t.Failed() {
		t.Logf("%s\n%s", text, &shown)
	}
}
