package recording

// The tables that use this file take their expected results from docs/wire-reference.md.

import (
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"sigs.k8s.io/yaml"
)

var requestStatement = regexp.MustCompile(
	`^(background )?(\w+) (\S+)(?: (\d+))?(?: > (.*?))?(?: < (.*?))?(?: with (.*))?$`)

// session is like play, but has YAML bodies and can set any field of an Exchange. Its statements are:
//
//	[background] METHOD PATH [STATUS] [> SENT] [< ANSWERED] [with FIELDS]
//	print TEXT
func session(t *testing.T, script string) *Run {
	t.Helper()
	at := time.Now().Add(-time.Second)
	run := NewRun(at)
	run.Begin()
	output := ""
	for statement := range strings.SplitSeq(script, "; ") {
		if text, found := strings.CutPrefix(statement, "print "); found {
			output += text + "\n"
			continue
		}
		m := requestStatement.FindStringSubmatch(squeeze(statement))
		address, err := (&url.URL{Path: "/api/v1/namespaces/default/"}).Parse(m[3])
		if err != nil {
			t.Fatal(err)
		}
		at = at.Add(time.Microsecond)
		e := Exchange{Background: m[1] != "", Method: m[2], Path: address.Path, Query: address.Query(),
			Status: http.StatusOK, Began: at, Ended: at.Add(10)}
		if status, err := strconv.Atoi(m[4]); err == nil {
			e.Status = status
		}
		for i, into := range []any{&e.Sent, &e.Answered, &e} {
			if err := yaml.UnmarshalStrict([]byte(m[5+i]), into); err != nil {
				t.Fatal(statement, err)
			}
		}
		if e.Answered == nil && e.isWrite() { // after an undecodable Secret, all output would be withheld
			e.Answered = object{}
		}
		run.Observe(e, true)
	}
	run.End(output, 0)
	return run
}

// updated returns a file after an update. " | " separates the scripts of its runs.
func updated(t *testing.T, file, scripts string) *File {
	t.Helper()
	return merge(t, file, each(strings.Split(scripts, " | "), func(s string) *Run { return session(t, s) })...)
}

// wantPart looks for a part of a text, whatever its spacing. After "!", the part must be absent.
func wantPart(t *testing.T, text, want string) {
	t.Helper()
	if part, absent := strings.CutPrefix(want, "!"); strings.Contains(squeeze(text), part) == absent {
		t.Errorf("want %q in:\n%s", want, text)
	}
}

// frozen runs a subtest in which it is always 2000-01-01T00:00:00Z.
func frozen(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) { synctest.Test(t, test) })
}

type recordedCase struct{ name, scripts, want string }

// checkRecorded also checks that each run passes against the recording.
func checkRecorded(t *testing.T, cases []recordedCase) {
	for _, c := range cases {
		frozen(t, c.name, func(t *testing.T) {
			f := updated(t, "$ client", c.scripts)
			wantPart(t, f.String(), c.want)
			for script := range strings.SplitSeq(c.scripts, " | ") {
				wantVerdict(t, f, script, true)
			}
		})
	}
}

func wantVerdict(t *testing.T, f *File, script string, passes bool) {
	t.Helper()
	if report := f.Compare(session(t, script)); (len(report) == 0) != passes {
		t.Errorf("%s: want passing to be %t against:\n%s%s", script, passes, f, report.Text("f", false))
	}
}
