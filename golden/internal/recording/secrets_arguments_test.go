package recording

import (
	"strings"
	"testing"
)

func TestPasswordAfterAFlagIsMaskedAndCompared(t *testing.T) {
	script := func(password string) string {
		return `PUT pods/p > {args: ["--requirepass", ` + password + `]}; print ` + password
	}
	f := merged(t, newFile, script("Quince"))
	if text := f.String(); strings.Contains(text, "Quince") || !strings.Contains(text, "--requirepass") {
		t.Errorf("got\n%s", text)
	}
	if len(f.Compare(session(t, script("Quince")))) > 0 || len(f.Compare(session(t, script("Medlar")))) == 0 {
		t.Error("only the recorded password must pass")
	}
	earlier := parse(t, "# kuberow recording, format 6\nignore request * *\n$ client\n| Quince\n")
	if !passesWithOwnMasks(earlier, session(t, script("Quince"))) {
		t.Error("a file of an earlier release fails")
	}
}

func TestShortPasswordOfMySQLIsMaskedAndCompared(t *testing.T) {
	script := func(password string) string { return `PUT pods/p > {command: [mysql, -p` + password + `]}` }
	f := merged(t, newFile, script("Quince"))
	if text := f.String(); strings.Contains(text, "Quince") || !strings.Contains(text, "-p<secret ") {
		t.Errorf("got\n%s", text)
	}
	if len(f.Compare(session(t, script("Quince")))) > 0 || len(f.Compare(session(t, script("Medlar")))) == 0 {
		t.Error("only the recorded password must pass")
	}
}
