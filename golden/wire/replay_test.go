package wire_test

import (
	"context"
	"encoding/base64"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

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
		p := wire.Replay{Config: config, Env: append(os.Environ(), append(env, "CLIENT="+os.Args[0])...), Update: update, Out: &out}
		same, err := p.File(t.Context(), file)
		if err != nil || same != (len(env) == 0) {
			t.Errorf("%v: same %v, %v\n%s", env, same, err, &out)
		}
		return out.String()
	}
	replay(true)
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	want, err := os.ReadFile("testdata/keeper.txt")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), string(text)); diff != "" {
		t.Errorf("recorded (-want +got):\n%s", diff)
	}
	for bug, want := range map[string]string{
		"": "All 4 requests are as recorded.\n",
		"PORT=8080": `keeper.txt:11: POST /api/v1/namespaces/default/services
    spec.ports[0].port: recorded 80, now 8080
3 of 4 requests are as recorded. If the new ones are right, add --update.
`,
		"FORGET=1": `keeper.txt:38: PATCH /api/v1/namespaces/default/configmaps/web
    was recorded but not sent.
3 of 4 requests are as recorded. If the new ones are right, add --update.
`,
		"ORDER=1": `keeper.txt:25: POST /api/v1/namespaces/default/configmaps
    now comes before line 11, POST /api/v1/namespaces/default/services.
    To allow that, delete the empty line between them (24) or add "ignore order".
3 of 4 requests are as recorded. If the new ones are right, add --update.
`,
	} {
		if diff := cmp.Diff(want, replay(false, strings.Fields(bug)...)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", bug, diff)
		}
	}
	if after, err := os.ReadFile(file); err != nil || string(after) != string(text) {
		t.Errorf("replay changed the file: %v\n%s", err, after)
	}
}

// What was in a Secret is in no recording: not as it was, not in base64, not in what the command printed.
func TestSecretsStayOutOfRecordings(t *testing.T) {
	_, config := start(t)
	file := filepath.Join(t.TempDir(), "secrets.txt")
	cmd := exec.Command(os.Args[0], "secrets")
	cmd.Env, cmd.Stdout, cmd.Stderr = os.Environ(), io.Discard, io.Discard
	var shown strings.Builder
	s := wire.NewScreen(&shown, cmd.Args)
	s.Whole = true
	if exit, err := s.Run(context.Background(), config, cmd, file); err != nil || exit != 0 {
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

// All recordings of golden are read and written by the same code, without a change.
func TestTranscriptsAreSuchFiles(t *testing.T) {
	files, err := filepath.Glob("../../golden/transcripts/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no transcripts: %v", err)
	}
	for _, name := range append(files, "testdata/keeper.txt") {
		whole, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		text, _, _ := strings.Cut(string(whole), "\n-- ")
		file, err := wire.Parse(text)
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if diff := cmp.Diff(strings.TrimRight(text, "\n"), strings.TrimRight(file.String(), "\n")); diff != "" {
			t.Errorf("%s (-read +written):\n%s", name, diff)
		}
	}
}
