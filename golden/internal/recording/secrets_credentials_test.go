package recording

import (
	"slices"
	"strings"
	"testing"
)

const newFile = "# kuberow recording, format 8\n$ client\n"

func merged(t *testing.T, text string, scripts ...string) *File {
	t.Helper()
	f, err := parse(t, text).Merge(each(scripts, func(script string) *Run { return session(t, script) }), true)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func withPassword(password string) string {
	return strings.ReplaceAll(`PUT pods/p > {env: [{name: DB_PASSWORD, value: X1}, {name: URL, value: "db://a:X2@b"}]}; `+
		`print X1 and X2`, "X", password)
}

func TestPasswordsOutsideSecretsAreMaskedAndCompared(t *testing.T) {
	f := merged(t, newFile, withPassword("Quince"))
	if text := f.String(); strings.Contains(text, "Quince") || f.ShowsCredential(session(t, withPassword("Quince"))) {
		t.Errorf("got\n%s", text)
	}
	for password, passes := range map[string]bool{"Quince": true, "Medlar": false} {
		if report := f.Compare(session(t, withPassword(password))); (len(report) == 0) != passes {
			t.Errorf("%s: got %d differences", password, len(report))
		}
	}
}

func TestFileWithAPasswordInAVariableStillPasses(t *testing.T) {
	const earlier = "# kuberow recording, format 6\nignore request * *\n$ client\n| Quince1 <varies> Quince2\n"
	for password, passes := range map[string]bool{"Quince": true, "Medlar": false} {
		f := parse(t, earlier)
		run := session(t, withPassword(password))
		if got := len(f.Compare(run)) == 0 || passesWithOwnMasks(f, run); got != passes || f.ShowsCredential(run) != passes {
			t.Errorf("%s: passing and showing the password must be %t", password, passes)
		}
	}
	if text := merged(t, earlier, withPassword("Quince")).String(); strings.Contains(text, "Quince") {
		t.Errorf("the update kept the password:\n%s", text)
	}
}

func TestHashesHaveTheFilesSalt(t *testing.T) {
	const (
		script   = "PUT secrets/s > {stringData: {k: hunter2}}; print hunter2"
		unsalted = "<secret f52fbd32b2b3>" // from sha256sum
	)
	first := merged(t, newFile, script).String()
	other := merged(t, strings.Replace(newFile, "client", "other", 1), script).String()
	placeholder := secretPlaceholder().FindString(first)
	if placeholder == unsalted || strings.Contains(other, placeholder) {
		t.Errorf("the hashes are not salted:\n%s\n%s", first, other)
	}
	edited := strings.Replace(first, "client", "other", 1)
	if got := merged(t, edited, script).String(); got != edited {
		t.Errorf("an update changed the hashes:\n%s", got)
	}
	earlier := parse(t, "# kuberow recording, format 6\nignore request * *\n$ client\n| "+unsalted)
	if len(earlier.Compare(session(t, script))) > 0 {
		t.Error("a file without a salt fails")
	}
}

func TestAPasswordThatIsAlsoAnImageIsReported(t *testing.T) {
	run := session(t, "PUT secrets/s > {stringData: {user: web, password: postgres, token: Quince}}; "+
		"PUT pods/web > {image: postgres}")
	if got := run.PublicPasswords(); !slices.Equal(got, []string{"password"}) {
		t.Errorf("got %q", got)
	}
}

func TestPasswordInAConfigurationFileIsMaskedAndCompared(t *testing.T) {
	script := func(password string) string {
		return `PUT configmaps/c > {data: {app.yaml: "user: Pear\npassword: ` + password + `\n"}}`
	}
	for _, password := range []string{"Quince", "zq"} {
		f := merged(t, newFile, script(password))
		if text := f.String(); strings.Contains(text, password) || !strings.Contains(text, "Pear") {
			t.Errorf("got\n%s", text)
		}
		if len(f.Compare(session(t, script(password)))) > 0 || len(f.Compare(session(t, script("Medlar")))) == 0 {
			t.Errorf("only %s must pass", password)
		}
	}
}
