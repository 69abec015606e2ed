package recording

import (
	"fmt"
	"strings"
	"testing"
)

func TestRejectedWritesAreNeverRecordedSilently(t *testing.T) {
	const (
		good = `POST pods 201 {"metadata":{"name":"a"},"x":1}`
		bad  = `POST pods 422 {"metadata":{"name":"a"},"x":-1} {"message":"negative"}`
	)
	accepted := parse(t, strings.Replace(record(t, "$ client", good).String(), "< 201 Created", "< 422 Unprocessable Entity", 1))
	for name, c := range map[string]struct {
		file      *File
		run, want string
	}{
		"a first recording": {parse(t, "$ client"), bad, "[line 1, POST /api/v1/namespaces/default/pods (a): 422 Unprocessable Entity] <nil>"},
		"a former success":  {record(t, "$ client", good), bad, "used to succeed, and is now rejected: negative"},
		"an accepted one":   {accepted, bad, "[] <nil>"},
		"a recorded one":    {record(t, "$ client", bad), bad, "[] <nil>"},
		"a probe":           {record(t, "$ client", "DELETE pods/a 200"), "DELETE pods/a 404", "[] <nil>"},
	} {
		writes, err := c.file.CheckRejections(play(t, c.run))
		if got := fmt.Sprint(writes, err); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestOnlyAWriteMakesACommandDiverge(t *testing.T) {
	f := record(t, "$ client", `PUT pods/a 200 {"x":1}; PUT pods/b 200 {"x":1}; print done`)
	for script, want := range map[string]bool{
		`PUT pods/a 200 {"x":1}`:                false,
		`GET pods/c; PUT pods/a 200 {"x":1}`:    false,
		`PUT pods/a 200 {"x":2}`:                true,
		`PUT pods/a 200 {"x":1}; DELETE pods/a`: true,
	} {
		if got := f.HasNewWrite(play(t, script)); got != want {
			t.Errorf("%s: got %v", script, got)
		}
	}
}

func TestAnIgnoredValueIsStillRequired(t *testing.T) {
	f := record(t, "ignore value notes.sum/*\n$ client", `PUT pods/a 200 {"notes":{"sum/a":"1","team":"x"}}`)
	for body, passes := range map[string]bool{
		`{"notes":{"sum/a":"2","team":"x"}}`:             true,
		`{"notes":{"sum/a":3,"team":"x"}}`:               true,
		`{"notes":{"team":"x"}}`:                         false,
		`{"notes":{"sum/a":"1","sum/b":"1","team":"x"}}`: false,
		`{"notes":{"sum/a":"1","team":"y"}}`:             false,
	} {
		if report := f.Compare(play(t, "PUT pods/a 200 "+body)); (len(report) == 0) != passes {
			t.Errorf("%s: got the report %q for\n%s", body, report.Text("f", false), f)
		}
	}
}

func TestEachChangeOfOutputHasItsLine(t *testing.T) {
	lines := func(changed ...int) string {
		all := make([]string, 40)
		for i := range all {
			all[i] = fmt.Sprint("print line ", i)
		}
		for _, i := range changed {
			all[i] = "print other"
		}
		return strings.Join(all, "; ")
	}
	f := parse(t, "$ client\n"+strings.ReplaceAll(strings.ReplaceAll(lines(), "print", "|"), "; ", "\n"))
	const want = "$ client\nf:12: output\n  - | line 10\n  + | other\n  @ f:32\n  - | line 30\n  + | other\n"
	if got := f.Compare(play(t, lines(10, 30))).Text("f", false); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
