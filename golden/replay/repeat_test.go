package replay

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// updateOrDecline updates a file on new clusters, and answers no to any question.
func updateOrDecline(t *testing.T, path string) error {
	t.Helper()
	p := Replay{Env: append(os.Environ(), "CLIENT="+os.Args[0]), Update: true, Out: t.Output()}
	p.Confirm = func(string) bool { return false }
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

func TestOutputAndFilesAreLimited(t *testing.T) {
	const limit = "exceeds the limit"
	for commands, want := range map[string]string{
		"$ yes\n":                        limit,
		"$ cat /dev/zero\n":              limit,
		"! yes\n$ true\n":                limit,
		"$ seq 9\n$ seq 999999\n":        limit,
		strings.Repeat("#\n", 1_000_000): limit,
		"$ seq 20000\n":                  "add --update",
	} {
		var out strings.Builder
		p := Replay{Config: stubServer(t), Env: os.Environ(), Out: &out}
		same, err := p.File(t.Context(), writeRecording(t, currentHeader+commands+"| ok\n"))
		if err != nil {
			out.WriteString(err.Error())
		}
		if same || !strings.Contains(out.String(), want) || out.Len() > 20_000 {
			t.Errorf("%.40s: want a short failure with %q, got %.500s", commands, want, &out)
		}
	}
}
