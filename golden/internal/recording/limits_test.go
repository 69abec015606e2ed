package recording

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestNewMaskMatchesNoMoreThanItsRuns(t *testing.T) {
	const warned = "PUT a with {warnings: [%s]}"
	for _, c := range []struct{ name, form, runs, passes, fails string }{
		{"output", "print build %s", "3fa9c0de1|77b1e2aa0|c0ffee123", "12345abcd", "3fa9c0de2 with 3 ERRORS"},
		{"brackets", "print build %s", "[3fa9c0de1]|[77b1e2aa0]|[c0ffee123]", "[12345abcd]", "[FAIL] no"},
		{"two words", "print job %s", "a|b c|d", "e f", "e f g"},
		{"each of two masks", "print from %s", "a until b c|d until e|f until g", "h until i j", "h i until j"},
		{"field", "PUT a > {a: build %s}", "1|2|3", "4", "4 failed"},
		{"lines of a field", `PUT a > {a: "%s"}`, "a b|c|d", "e f", `e\nf`},
		{"several lines", `PUT a > {a: "%s"}`, `a\nb|c d e|f`, `g\nh`, `g\nh\ni`},
		{"optional field", "PUT a > {%s}", "a: b|a: c|a: 1", "a: d", "a: d e"},
		{"warning", warned, "try 1|try 2|try 3", "try 4", "try 4 failed"},
		{"repeated line", "print %s", "x|try 1; print try 2; print x|x", "try 1; print try 2; print try 3; print x",
			"try 1 failed; print x"},
		{"indented verdict", "print x; print   %s", "none|found; print   a late Event|none", "none", "none; print   FATAL"},
	} {
		frozen(t, c.name, func(t *testing.T) {
			script := func(value string) string { return fmt.Sprintf(c.form, value) }
			scripts := strings.Join(each(strings.Split(c.runs, "|"), script), " | ")
			first := updated(t, "$ client", scripts)
			for _, f := range []*File{first, updated(t, first.String(), scripts)} {
				wantVerdict(t, f, script(c.passes), true)
				wantVerdict(t, f, script(c.fails), false)
			}
		})
	}
}

func TestTypedAndOlderMasksKeepTheirMeaning(t *testing.T) {
	const scripts = "print build 3fa9c0de1 | print build 77b1e2aa0 | print build c0ffee123"
	for _, mask := range []string{"| build <varies>", "| build <varies:1>", "|? build <varies>"} {
		file := "$ client\n" + mask
		wantVerdict(t, parse(t, file), "print build of two words", true)
		wantVerdict(t, updated(t, file, scripts), "print build of two words", true)
	}
}

func TestPasswordWithPunctuationMayGainASpace(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 3))
	send := func(first rune) *Run {
		password := each(make([]rune, 20), func(rune) rune { return '!' + r.Int32N('~'-'!') })
		password[10] = first
		return sendTo("configmaps", object{"password": string(password)})
	}
	for range 20 {
		f := merge(t, "$ client", send('a'), send('b'), send('c'))
		if report := f.Compare(send(' ')); len(report) > 0 {
			t.Fatalf("%s%s", f, report.Text("f", false))
		}
	}
}

func TestUpdateNamesALineThatChecksNothing(t *testing.T) {
	for scripts, want := range map[string]string{
		"print a; print job Running | print a; print job Running | print a; print job Done": `f:4 checks little or ` +
			`nothing, because the runs had "job Done", "job Running".`,
		"print a | print a; print b; print c":     `f:4 checks little or nothing, because the runs did not all have "b", "c".`,
		"print passed | print failed":             `"failed", "passed"`,
		"print id 3fa9c0de1 | print id 77b1e2aa0": "!f:",
		"print a | print a":                       "!f:",
		"PUT secrets/s > {stringData: {a: hunter2}}; print hunter2 | PUT secrets/s > {stringData: {a: hunter2}}": `"<secret>"`,
	} {
		wantPart(t, updated(t, "$ client", scripts).LooseOutput("f"), want)
	}
	wantPart(t, updated(t, "$ client\n| <varies>", "print a | print b").LooseOutput("f"), "!f:")
}

func TestWarningRemovesOnlyItsOwnText(t *testing.T) {
	const warned = `PUT a with {warnings: ['use "b"']}; print `
	for printed, want := range map[string]string{
		`Checking... Warning: use "b"`:                                              "| Checking... done",
		`Checking... W0101 12:00:00.000000 7 warnings.go:70] use "b"`:               "| Checking... done",
		`Checking... I0101 12:00:00.000000 7 warnings.go:110] "Warning: use \"b\""`: "| Checking... done",
		`Checking... level=INFO msg="Warning: use \"b\""`:                           "| Checking... done",
		`  Warning: use "b"`:                  "OK (warning): use \"b\" | done",
		`FATAL: the warning use "b" is fatal`: "| FATAL: the warning is fatal | done",
	} {
		wantPart(t, updated(t, "$ client", warned+printed+"; print done").String(), want)
	}
	older := parse(t, "ignore request * *\n$ client\n| done")
	wantPart(t, older.Compare(session(t, warned+`Checking... Warning: use "b"; print done`)).Text("f", false), "format 7")
}

func TestAddedRequestsAreNotBlamedOnOrder(t *testing.T) {
	install := func(images ...string) string {
		one := func(image string) string { return "PUT services/a; PUT pods/a > {image: " + image + "}" }
		return strings.Join(each(images, one), "; ")
	}
	report := updated(t, "$ client", install("b", "c")).Compare(session(t, install("a", "b", "c"))).Text("f", false)
	wantPart(t, report, "image: a")
	wantPart(t, report, "!order")
	wantVerdict(t, updated(t, "$ client", install("b", "c")), install("c", "b"), false)
}

func TestFailureGivesTheLineOfEachField(t *testing.T) {
	f := parse(t, putFile("a: 1", "b: 1", "c: 1", "rules:", "- resources: [pods]", "  verbs:", "  - get", "  - list"))
	const now = "PUT /a > {a: 1, b: 2, c: 1, rules: [{resources: [pods], verbs: [get, list, delete]}]}"
	wantPart(t, f.Compare(session(t, now)).Text("f", false),
		"f:4: PUT /a - b: 1 + b: 2 @ f:10 rules[0].resources[0]: pods + rules[0].verbs[2]: delete")
}

func TestSharedRules(t *testing.T) {
	dir := t.TempDir()
	read := func(text, rules string) (*File, error) {
		if err := os.WriteFile(filepath.Join(dir, "shared.rules"), []byte(rules), 0o600); err != nil {
			t.Fatal(err)
		}
		f := parse(t, text)
		return f, f.ReadRules(filepath.Join(dir, "test.txt"))
	}
	for _, text := range []string{"ignore from shared.rules\n$ client", "$ client\nignore from shared.rules"} {
		f, err := read(text, "\ufeff# Why.\r\n\r\nignore field build # a remark\r\n")
		if err == nil {
			f, err = f.Merge([]*Run{session(t, "PUT /a > {a: 1, build: 1}")}, true)
		}
		if err != nil {
			t.Fatal(err)
		}
		wantPart(t, f.String(), "ignore from shared.rules")
		wantPart(t, f.String(), "!build")
		wantVerdict(t, f, "PUT /a > {a: 1, build: 2}", true)
		wantVerdict(t, f, "PUT /a > {a: 2, build: 1}", false)
	}
	for _, rules := range []string{"\norder", "\nignore from shared.rules", "\nignore all"} {
		_, err := read("ignore from shared.rules", rules)
		wantPart(t, fmt.Sprint(err), "shared.rules: line 2")
	}
	_, err := read("ignore from missing", "")
	wantPart(t, fmt.Sprint(err), "ignore from missing")
}
