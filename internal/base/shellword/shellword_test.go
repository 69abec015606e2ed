//go:build unix

package shellword

import (
	"os/exec"
	"strings"
	"testing"
)

func TestShellReadsTheSameWords(t *testing.T) {
	words := []string{"", "it's", "'quoted'", "$HOME", "é"}
	for c := rune(1); c < 128; c++ {
		words = append(words, string(c), "a"+string(c)+"b")
	}
	cmd := exec.Command("sh", "-c", `printf '%s\0' `+Join(words))
	cmd.Dir = t.TempDir()
	out, err := cmd.Output()
	if want := strings.Join(words, "\x00") + "\x00"; err != nil || string(out) != want {
		t.Errorf("the shell read %q (%v), want %q", out, err, want)
	}
}
