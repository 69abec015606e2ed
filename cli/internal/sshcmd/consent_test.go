package sshcmd

import "testing"

func TestTypedCommandOpensOneEditor(t *testing.T) {
	for keys, want := range map[string]bool{
		"vi a\r": true, "sudo nano a\r": true, "k edit pod/a\r": true, "cd /;vo\x7fim a\t\r": true,
		"": false, "vi a": false, "vi a\rls\r": false, "vi a\x03\r": false, "cat movi e\r": false, "\x1b[A\r": false,
	} {
		var consent editConsent
		_, _ = consent.Write([]byte(keys))
		questions := 0
		refuse := func() bool {
			questions++
			return false
		}
		got := [3]bool{consent.allows(refuse), consent.allows(refuse), consent.allows(refuse)}
		if got != [3]bool{want} || questions != 1 {
			t.Errorf("%q: got %v after %d questions", keys, got, questions)
		}
	}
}
