package replay

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/golden/wire"
)

// replayDraft returns what a replay printed, followed by its error.
func replayDraft(t *testing.T, path string, update bool) (same bool, messages string) {
	t.Helper()
	var out strings.Builder
	p := Replay{Config: stubServer(t), Env: os.Environ(), Update: update, Out: &out}
	same, err := p.File(t.Context(), path)
	if err != nil {
		out.WriteString(err.Error())
	}
	return same, out.String()
}

func TestDraftIsRecordedAndPassesItsReplay(t *testing.T) {
	for name, c := range map[string]struct{ draft, recorded string }{
		"a comment":          {"$ echo a # in C:\\\n", "| a\n"},
		"an escape":          {"$ printf %s \\\\\n", "| \\\n"},
		"a typed status":     {"$ echo a\n$ false\n? 1\n", "? 1\n"},
		"a continued pipe":   {"$ echo a \\\n| tr a b\n", "| tr a b\n| b\n"},
		"a here-document":    {"$ cat <<'END'\n$ a  \n\n# b\nEND\n", "$ a  \n\n# b\nEND\n| $ a\n|\n| # b\n"},
		"empty input":        {"$ cat; read -r a || echo none\n$ echo b\n", "| none\n$ echo b\n| b\n"},
		"a retry":            {"! mkdir a; set -e\n! cd a && { test -e ok || { touch ok; false; }; }\n$ ls\n", "| ok\n"},
		"a retry that exits": {"! A=1; test -e a || { touch a; exit 1; }\n$ rm a; echo $A\n", "| 1\n"},
		"a killed job":       {"! sleep 600 &\n$ kill $!; wait $! 2>/dev/null; echo $?\n", "| 143\n"},
		"a job's kubeconfig": {"! echo $KUBECONFIG >out &\n! wait\n$ grep -c job- out; echo $KUBECONFIG\n", "| 1\n| <tmp>/kubeconfig\n"},
		"a job's log":        {"$ echo hidden &\n$ echo a\n", "&\n$ echo a\n| a\n"},
		"an exit trap":       {"! mkdir once; trap 'rmdir once' EXIT\n$ ls\n", "| once\n| recording.txt\n"},
		"a redirection":      {"$ exec 3>&1 >/dev/null\n$ echo a; echo b >&3\n", ">&3\n| b\n"},
		"a stated failed cd": {"$ echo a\n$ cd none 2>/dev/null || false\n? 1\n", "? 1\n"},
		"a failure after cd": {"$ echo a\n$ cd .. && false\n$ (cd .. && false)\n", "? 1\n$ (cd .. && false)\n? 1\n"},
		"a quoted document":  {"$ echo \"$(cat <<END\n$ a\nEND\n)\" 'b\n ! c'\n", "| $ a b\n|  ! c\n"},
		"a stand-in's note":  {"$ echo kuberow: a is not simulated: it runs\n", "| kuberow: a is not simulated: it runs\n"},
		"the way back":       {"$ ls . \"$KUBEROW_TEST_DIR\"\n-- input --\n", "| input\n|\n| <dir>:\n| recording.txt\n-- input --\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := writeRecording(t, c.draft)
			same, messages := replayDraft(t, path, true)
			got := readFile(t, path)
			if !same || !strings.HasPrefix(got, draftHeader()) || !strings.HasSuffix(got, c.recorded) {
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

func TestDraftIsRefusedWithItsCause(t *testing.T) {
	const first = "$ echo a\n"
	const unsimulated = "echo kuberow: the program nsenter is not simulated; "
	for name, c := range map[string]struct{ draft, message string }{
		"exit":                   {first + "$ exit 0\n", "ended the shell"},
		"exec":                   {first + "$ exec true\n", "ended the shell"},
		"an expected failure":    {first + "$ set -e\n$ false\n? 1\n", "turn off set -e"},
		"a missing function":     {first + "$ greet\n", "status 127"},
		"a job that fails":       {first + "$ no-such-program &\n", "exited with status 127"},
		"a job that fails in sh": {"# shell: sh\n" + first + "$ no-such-program &\n", "exited with status 127"},
		"bash in sh":             {"# shell: sh\n" + first + "$ [[ a ]] && no-such-program\n", "# shell: bash"},
		"a job in a line":        {first + "$ true & true\n$ (exit 124)\n", "start it on a line of its own"},
		"a failed cd":            {first + "$ cd none\n$ touch recording.txt.damage\n", "left the directory unchanged"},
		"a repeated cd":          {"! mkdir a\n$ cd a && echo a\n$ cd a && echo b\n", "A cd lasts"},
		"stray apostrophes":      {"$ echo it's\n$ true\n$ echo that's\n", "line 3 looks like a command"},
		"stray quotes":           {first + "$ echo 5\"\n\n$ echo 6\"\n", "line 5 looks like a command"},
		"a swallowed setup":      {"$ echo it's\n! echo that's\n", "line 3 looks like a command"},
		"not simulated":          {first + "$ " + unsimulated + "(exit 126)\n", "container-runtime: docker"},
		"not simulated, piped":   {first + "$ " + unsimulated + "false\n", "container-runtime: docker"},
		"not simulated in setup": {first + "! " + unsimulated + "(exit 126)\n", "container-runtime: docker"},
		"not simulated, ignored": {first + "$ " + unsimulated + "true\n", "container-runtime: docker"},
		"the project's file":     {first + "$ cat recording.txt\n| a\n-- input --\n", `"$KUBEROW_TEST_DIR/recording.txt"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := writeRecording(t, currentHeader+c.draft)
			same, messages := replayDraft(t, path, true)
			if same || !strings.Contains(messages, c.message) || readFile(t, path) != currentHeader+c.draft {
				t.Errorf("want %q and an unchanged file; got\n%s", c.message, messages)
			}
			if kept, _ := filepath.Glob(path + "?*"); kept != nil {
				t.Errorf("it left %q", kept)
			}
		})
	}
}

func TestUnsimulatedCommandIsNotAppended(t *testing.T) {
	path := filepath.Join(t.TempDir(), "recording.txt")
	words := []string{"sh", "-c", "echo kuberow: the program nsenter is not simulated"}
	c := Command{Screen: wire.NewScreen(io.Discard, words), Config: stubServer(t), Record: path}
	cmd := exec.CommandContext(t.Context(), words[0], words[1:]...)
	cmd.Stdout = io.Discard
	cmd.Stderr = io.Discard
	if _, err := c.Run(t.Context(), cmd); err == nil || !strings.Contains(err.Error(), "could not run it") {
		t.Errorf("got %v", err)
	}
}
