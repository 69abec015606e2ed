package replay

import (
	"context"
	"io"
	"os"
	"strings"
	"testing"

	"kuberow/walkthrough/inspect/diagnose"
)

// updateOnce updates a file on the user's own server.
func updateOnce(t *testing.T, path string, env ...string) error {
	t.Helper()
	p := Replay{Env: append(append(os.Environ(), "CLIENT="+os.Args[0]), env...), Update: true, Out: io.Discard}
	_, p.Config = start(t)
	_, err := p.File(t.Context(), path)
	return err
}

func TestUpdateRefusesATestOfNothing(t *testing.T) {
	for text, want := range map[string]string{
		"$ echo a\n$ echo timed out; false\n":                 `with "? 1"`,
		"$ echo a\n$ (exit 124)\n":                            `with "? 124"`,
		"$ echo a\n$ false --timeout 1m\n":                    `with "? 1"`,
		"$ (exit 126)\n":                                      `add "? 126"`,
		"$ true\n":                                            "would check nothing",
		"$ echo oops; false\n":                                "no command succeeded",
		"! no-such-program\n$ echo a\n":                       "could not run",
		currentHeader + "$ echo a\n$ echo oops; false\n| b\n": "status 1:\noops",
	} {
		path := writeRecording(t, text)
		if same, messages := replayDraft(t, path, true); same || !strings.Contains(messages, want) || readFile(t, path) != text {
			t.Errorf("%q: got %s, want %q and an unchanged file", text, messages, want)
		}
	}
}

func TestControllerReplays(t *testing.T) {
	for name, commands := range map[string]string{
		"background": "$ \"$CLIENT\" operate &\n$ \"$CLIENT\" prepare\n",
		"foreground": "! \"$CLIENT\" prepare\n$ ONCE=1 \"$CLIENT\" operate\n",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := writeRecording(t, commands)
			if err := updateOnce(t, path); err != nil {
				t.Fatal(err)
			}
			replayOnNewCluster(t, "replay", Replay{}, path, "All 3 requests")
			for bug, want := range map[string]string{"TYPO=s": "reason: Dones", "LOOP=60": "a hot loop"} {
				t.Run(bug, func(t *testing.T) {
					t.Parallel()
					expectFailure(t, path, bug, want)
				})
			}
		})
	}
}

func TestUpdateReportsAnExpectedFailureThatSucceeds(t *testing.T) {
	path := writeRecording(t, "# kuberow recording, format 4\n! true\n$ false\n? 1\n$ echo a\n? 2\n")
	var out strings.Builder
	_, config := start(t)
	p := Replay{Config: config, Env: os.Environ(), Update: true, Out: &out}
	if _, err := p.File(t.Context(), path); err != nil {
		t.Fatal(err)
	}
	if got := out.String(); !strings.Contains(got, `its "? 2" was removed`) || strings.Contains(got, "? 1") {
		t.Errorf("want a warning about the second command only:\n%s", got)
	}
}

func TestCanceledReadIsNotCompared(t *testing.T) {
	const (
		header   = "# kuberow recording, format 3\n$ echo a; echo \"$LOG\"\n| a\n"
		prefix   = "LOG=E0101 12:23:01.123456     812 request.go:1196] "
		message  = `"Unexpected error when reading response body" err=`
		canceled = message + `"context canceled"`
	)
	_, config := start(t)
	for _, text := range []string{header, header + "| E<log> " + canceled + "\n"} {
		for log, want := range map[string]bool{"LOG=": true, prefix + canceled: true, prefix + message + "EOF": false} {
			p := Replay{Config: config, Env: append(os.Environ(), log), Out: io.Discard}
			if same, err := p.File(t.Context(), writeRecording(t, text)); err != nil || same != want {
				t.Errorf("%s with %s: got %t, %v; want %t", text, log, same, err, want)
			}
		}
	}
}

func TestUpdateStopsAtAnUnexpectedTimeout(t *testing.T) {
	_, config := start(t)
	for expected, wantRuns := range map[string]int{"": 1, "? 1\n": 3} {
		var out strings.Builder
		runs := 0
		p := Replay{Env: os.Environ(), Update: true, Out: &out}
		p.newCluster = func(context.Context) (*cluster, error) {
			runs++
			c := &cluster{config: config, disposable: true}
			c.diagnose = func(context.Context) (*diagnose.Report, error) {
				return &diagnose.Report{Findings: []diagnose.Finding{{Cause: "a missing Secret"}}}, nil
			}
			c.skippedTests.add("pod/server")
			return c, nil
		}
		_, err := p.File(t.Context(), writeRecording(t, "$ echo a\n$ echo timed out; false\n"+expected))
		diagnosed := err != nil && strings.Contains(err.Error(), "a missing Secret")
		if runs != wantRuns || diagnosed != (expected == "") {
			t.Errorf("%q: got %d runs and %v", expected, runs, err)
		}
		if got := out.String(); strings.Count(got, "Run ") != runs-1 || !strings.Contains(got, "pod/server") {
			t.Errorf("%q: want the progress and the skipped test in:\n%s", expected, got)
		}
	}
}

func TestTemporaryDirectoryIsNotCompared(t *testing.T) {
	const command = "# kuberow recording, format 4\n$ echo \"$PWD ${TMPDIR:-/tmp}/$NAME\"\n"
	_, config := start(t)
	passes := func(path string, update bool, env ...string) bool {
		p := Replay{Config: config, Env: append(os.Environ(), env...), Update: update, Out: io.Discard}
		same, err := p.File(t.Context(), path)
		if err != nil {
			t.Fatal(err)
		}
		return same
	}
	dir := t.TempDir()
	settings := []string{"TMPDIR=", "TMPDIR=" + dir, "TMPDIR=" + t.TempDir() + "/"}
	for _, was := range settings {
		path := writeRecording(t, command)
		passes(path, true, was, "NAME=a")
		for _, now := range settings {
			if !passes(path, false, now, "NAME=a") || passes(path, false, now, "NAME=b") {
				t.Errorf("wrong verdict with %s on:\n%s", now, readFile(t, path))
			}
		}
	}
	if !passes(writeRecording(t, command+"| <dir> "+dir+"/a\n"), false, "TMPDIR="+dir, "NAME=a") {
		t.Error("a file that has the path itself fails")
	}
}
