package wire_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/golden/wire"
)

// updateOrDecline updates a file on new clusters, and answers no to any question.
func updateOrDecline(t *testing.T, path string) error {
	t.Helper()
	p := wire.Replay{Env: append(os.Environ(), "CLIENT="+os.Args[0]), Update: true, Out: t.Output()}
	p.Confirm = func(string) bool { return false }
	p.Connect = func(context.Context, int) (*wire.Cluster, error) {
		_, config := start(t)
		return &wire.Cluster{Config: config, Disposable: true}, nil
	}
	_, err := p.File(t.Context(), path)
	return err
}

func TestUpdateAsksBeforeRepeatingCommandsThatSentNothing(t *testing.T) {
	const commands = "$ echo ran | tee -a log\n"
	path := writeRecording(t, commands)
	err := updateOrDecline(t, path)
	log := readFile(t, filepath.Join(filepath.Dir(path), "log"))
	if err == nil || log != "ran\n" || readFile(t, path) != commands {
		t.Fatalf("got %v and the log %q, want an error after one run and no change", err, log)
	}
}

// The reference is an update that does not try to convert the file.
func TestUnrepeatableFileKeepsItsFormat(t *testing.T) {
	for name, commands := range map[string]string{
		"recorded":   "$ mkdir out && \"$CLIENT\" prepare && echo new\n| old\n",
		"background": "$ mkdir out\n$ \"$CLIENT\" operate &\n$ \"$CLIENT\" prepare\n! true\n",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			text := "# kuberow recording, format 2\n" + commands
			path := writeRecording(t, text)
			if err := updateOrDecline(t, path); err != nil {
				t.Fatal(err)
			}
			updated := writeRecording(t, readFile(t, path))
			replayOnNewCluster(t, "update", wire.Replay{Update: true}, updated, "is up to date")
		})
	}
}

func TestOutputAndFilesAreLimited(t *testing.T) {
	const limit = "exceeds the limit"
	for _, header := range []string{"# kuberow recording, format 2\n", "# kuberow recording, format 3\n"} {
		for commands, want := range map[string]string{
			"$ yes\n":                        limit,
			"$ cat /dev/zero\n":              limit,
			"! yes\n$ true\n":                limit,
			"$ seq 9\n$ seq 999999\n":        limit,
			strings.Repeat("#\n", 1_000_000): limit,
			"$ seq 20000\n":                  "add --update",
		} {
			var out strings.Builder
			p := wire.Replay{Config: stubServer(t), Env: os.Environ(), Out: &out}
			same, err := p.File(t.Context(), writeRecording(t, header+commands+"| ok\n"))
			if err != nil {
				out.WriteString(err.Error())
			}
			if same || !strings.Contains(out.String(), want) || out.Len() > 20_000 {
				t.Errorf("%s%.40s: want a short failure with %q, got %.500s", header, commands, want, &out)
			}
		}
	}
}
