package wire_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/golden/wire"
)

const (
	format5 = "# kuberow recording, format 5\n"
	format6 = "# kuberow recording, format 6\n"
)

// replayDraft returns what a replay printed, followed by its error.
func replayDraft(t *testing.T, path string, update bool) (same bool, messages string) {
	t.Helper()
	var out strings.Builder
	p := wire.Replay{Env: os.Environ(), Update: update, Out: &out}
	p.Connect = func(context.Context, int) (*wire.Cluster, error) { return &wire.Cluster{Config: stubServer(t)}, nil }
	same, err := p.File(t.Context(), path)
	if err != nil {
		out.WriteString(err.Error())
	}
	return same, out.String()
}

func TestUpdateChoosesTheFormatAndPassesItsReplay(t *testing.T) {
	for name, c := range map[string]struct{ draft, header, recorded, message string }{
		"no change":      {"$ cd . && A=1 && echo $A\n$ echo ${A-0}\n", format5, "| 0\n", `"cd ." lasts only`},
		"a comment":      {"$ echo a # in C:\\\n", format5, "| a\n", ""},
		"an escape":      {"$ printf %s \\\\\n", format5, "| \\\n", ""},
		"a change":       {"$ A=1\n$ echo ${A-0}\n", format6, "| 1\n", "share a shell"},
		"a header":       {format6 + "$ A=1; echo\n$ echo ${A-0}\n", format6, "| 1\n", ""},
		"a typed status": {"$ echo a\n$ false\n? 1\n", format5, "? 1\n", ""},
		"typed output":   {"$ echo a\n| b\n", format5, "| a\n", ""},
		"status, change": {"$ A=1; false\n? 1\n! B=2\n$ echo $A$B\n", format6, "| 12\n", ""},
		"a retry":        {"! N=${N}x; test -e ok || { touch ok; false; }\n! A=1\n$ echo $N\n", format6, "| x\n", ""},
		"a function":     {"! f() { :; }\n$ echo a\n", format6, "| a\n", "last only for their own line"},
		"the background": {
			"! A=1\n! (echo $A >out; A=2) &\n! test -s out\n$ cat out; echo $A\n", format6, "| 1\n| 1\n", "",
		},
		"a recorded change":  {format5 + "! A=1\n$ echo ${A-0}\n| old\n", format5, "| 0\n", "Warning: "},
		"a line with effect": {format5 + "$ echo a\n| a\n! A=$(echo 1)\n$ echo ${A-0}\n", format5, "| 0\n", "Warning: "},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := writeRecording(t, c.draft)
			same, messages := replayDraft(t, path, true)
			got := readFile(t, path)
			isRecorded := strings.HasPrefix(got, c.header) && strings.HasSuffix(got, c.recorded)
			if !same || !isRecorded || !strings.Contains(messages, c.message) {
				t.Fatalf("the update printed\n%s\nand left\n%s", messages, got)
			}
			if strings.Contains(messages, "Converted") {
				t.Errorf("a draft is not an older file, but the update printed\n%s", messages)
			}
			if same, messages := replayDraft(t, path, false); !same {
				t.Errorf("the replay printed\n%s\nfor\n%s", messages, got)
			}
		})
	}
}

func TestRefusedDraftRunsNoCommand(t *testing.T) {
	const first = "$ touch ran; echo a\n"
	for name, c := range map[string]struct {
		text, message string
		replays       bool
	}{
		"output and a change": {first + "| a\n! cd /\n", "output but no header", true},
		"a draft of format 5": {format5 + first + "! mkdir a && cd a\n", "format 6", false},
		"a new cd":            {format5 + first + "| a\n! cd /\n$ true\n", `:4: "cd /" has no effect`, true},
		"a backslash":         {first + "$ echo a \\\n    b\n", "line 2 ends in a backslash", false},
		"a here-document":     {first + "$ cat <<END\nkind: Pod\nEND\n", "line 2 leaves a here-document", false},
		"a continued pipe":    {format5 + first + "| a\n$ true \\\n|? cat\n", "line 4 ends in a backslash", true},
		"a continued setup":   {format6 + "! echo \\\n--flag\n" + first, "line 2 ends in a backslash", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := writeRecording(t, c.text)
			same, messages := replayDraft(t, path, true)
			_, missing := os.Stat(filepath.Join(filepath.Dir(path), "ran"))
			if same || missing == nil || !strings.Contains(messages, c.message) || readFile(t, path) != c.text {
				t.Errorf("want %q, and no command to run; got\n%s", c.message, messages)
			}
			if same, messages := replayDraft(t, path, false); same != c.replays {
				t.Errorf("want passing to be %t; got\n%s", c.replays, messages)
			}
		})
	}
}

func TestMissingFunctionIsExplained(t *testing.T) {
	for draft, want := range map[string]bool{"! eval 'greet() { :; }'; A=1\n$ greet\n": true, "! A=1\n$ greet\n": false} {
		same, messages := replayDraft(t, writeRecording(t, draft), true)
		if same || strings.Contains(messages, "function lasts only") != want {
			t.Errorf("%s printed\n%s", draft, messages)
		}
	}
}
