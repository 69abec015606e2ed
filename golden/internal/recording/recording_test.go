package recording

import (
	"crypto/rand"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"
)

// play makes a run of one command from statements that ";" separates:
//
//	[&]METHOD PATH [STATUS [SENT [ANSWERED [HEADER]]]]    & overlaps with the request before it
//	print TEXT
//
// A relative path is in the default namespace. $A and $B are random, and $TODAY is the date.
func play(t testing.TB, script string) *Run {
	t.Helper()
	at := time.Now().Add(-time.Second)
	run := NewRun(at)
	run.Begin()
	script = strings.NewReplacer("$A", rand.Text(), "$B", rand.Text(), "$TODAY", at.Format(time.DateOnly)).Replace(script)
	output := ""
	for statement := range strings.SplitSeq(script, "; ") {
		if text, found := strings.CutPrefix(statement, "print "); found {
			output += text + "\n"
			continue
		}
		statement, overlaps := strings.CutPrefix(statement, "&")
		if !overlaps {
			at = at.Add(time.Millisecond)
		}
		words := strings.Fields(statement)
		words = append(words, []string{"", "", "200", "null", "null", "{}"}[len(words):]...)
		address, err := (&url.URL{Path: "/api/v1/namespaces/default/"}).Parse(words[1])
		if err != nil {
			t.Fatal(err)
		}
		e := Exchange{Method: words[0], Path: address.Path, Query: address.Query(), Began: at, Ended: at.Add(10)}
		e.Header = http.Header{}
		for i, into := range []any{&e.Status, &e.Sent, &e.Answered, &e.Header} {
			if err := json.Unmarshal([]byte(words[2+i]), into); err != nil {
				t.Fatal(statement, err)
			}
		}
		run.Observe(e, true)
	}
	run.End(output, 0)
	return run
}

func parse(t testing.TB, text string) *File {
	t.Helper()
	f, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// record updates a file from three runs, which take turns among the scripts.
func record(t testing.TB, text string, scripts ...string) *File {
	t.Helper()
	var runs []*Run
	for i := range 3 {
		runs = append(runs, play(t, scripts[i%len(scripts)]))
	}
	f, err := parse(t, text).Merge(runs, true)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func putSecrets(values ...string) string {
	put := func(value string) string { return `PUT secrets/s 200 {"stringData":{"key":"` + value + `"}}` }
	return strings.Join(each(values, put), "; ")
}

func TestVerdicts(t *testing.T) {
	type list = []string
	const (
		site   = `POST /apis/a.test/v1/sites 201 {"kind":"Site","a":1} {"kind":"Site"`
		owners = `GET pods 200 null {"kind":"PodList","items":[{"metadata":{"name":"a","uid":"$A"}},` +
			`{"metadata":{"name":"b","uid":"$B"}}]}; PUT pods/c 200 `
		ports = `GET services 200 null {"kind":"ServiceList","items":[{"metadata":{"name":"a"},"nodePort":30001},` +
			`{"metadata":{"name":"b"},"nodePort":30002}]}; PUT pods/c 200 `
		watch = "PUT pods/a; GET pods?watch=true"
	)
	for name, c := range map[string]struct{ recorded, pass, fail list }{
		"kept password":    {list{putSecrets("$A", "$A")}, nil, list{putSecrets("$A", "$B"), putSecrets("", "")}},
		"rotated password": {list{putSecrets("$A", "$B")}, nil, list{putSecrets("$A", "$A")}},
		"password in a URL": {
			list{putSecrets("$A", "app:$A@db")}, nil, list{putSecrets("$A", "app:$B@db"), putSecrets("$A", "app:$A@dc")},
		},
		"password in a setting": {
			list{putSecrets("$A", `a=1\nurl=app:$A@db`)}, nil,
			list{putSecrets("$A", `a=1\nurl=app:$B@db`), putSecrets("$A", `a=1\nurl=app:$A@dc`)},
		},
		"version before a build number": {
			list{"print a:1.4.2-17", "print a:1.4.2-903"}, list{"print a:1.4.2-5"}, list{"print a:9.0.0-17"},
		},
		"varying nesting": {
			list{`PUT pods/a 200 {"a":[1,{"b":2}],"c":1}`, `PUT pods/a 200 {"a":[1,2],"c":1}`}, nil,
			list{`PUT pods/a 200 {"a":[2,2],"c":1}`},
		},
		"owner":      {list{owners + `{"uid":"$A"}`}, nil, list{owners + `{"uid":"$B"}`, owners + `{"uid":"c"}`}},
		"node port":  {list{ports + `{"port":30001}`}, nil, list{ports + `{"port":30002}`}},
		"random key": {list{`PUT pods/a 200 {"m":{"k.$A":1}}`}, nil, list{`PUT pods/a 200 {"m":{"k.$A":2}}`}},
		"random name": {
			list{"PUT pods/$A; PUT pods/$B; GET pods/$A; DELETE pods/$B"}, nil,
			list{"PUT pods/$A; PUT pods/$B; GET pods/$A; DELETE pods/$A"},
		},
		"number": {
			list{`PUT pods/a 200 {"n":1}`, `PUT pods/a 200 {"n":2}`}, list{`PUT pods/a 200 {"n":3}`},
			list{`PUT pods/a 200 {"n":"3"}`, `PUT pods/a 200 {}`},
		},
		"duration": {
			list{"print took 0.01s of 30s"}, list{"print took 20ms of 30s"},
			list{"print took 0.01s of 9h", "print took 9h of 30s"},
		},
		"centered heading": {
			list{"print ====== 1 passed in 0.9s ======"}, list{"print ===== 1 passed in 0.85s (0:00:01) ====="},
			list{"print ====== 2 passed in 0.9s ======"},
		},
		"secret in a route": {list{putSecrets("/api", "POST") + "; POST pods"}, nil, list{putSecrets("/api", "POST")}},
		"output":            {list{"print a; print b"}, nil, list{"print b; print a", "print a", "print a; print b; print b"}},
		"output order":      {list{"print a; print b", "print b; print a"}, nil, list{"print a; print c"}},
		"progress": {
			list{"print try 1; print done", "print try 1; print try 2; print try 3; print done"},
			list{"print try 1; print try 7; print done"}, list{"print try 1; print ERROR; print done"},
		},
		"order": {
			list{"PUT pods/a; PUT pods/b; PUT services/a"}, list{"PUT pods/b; PUT pods/a; PUT services/a"},
			list{"PUT pods/a; PUT services/a; PUT pods/b", "PUT pods/a; PUT pods/b; PUT services/a; PUT services/a"},
		},
		"order on one object": {list{"PUT pods/a 200 1; PUT pods/a 200 2"}, nil, list{"PUT pods/a 200 2; PUT pods/a 200 1"}},
		"concurrency":         {list{"PUT pods/a; &PUT services/a"}, list{"PUT services/a; PUT pods/a"}, list{"PUT pods/a"}},
		"reads": {
			list{"GET pods/a"}, list{"GET /version; GET /apis; GET pods/a 404; GET pods/a; GET pods/a"},
			list{"GET pods/a; GET /api/v1/secrets 200 null {}", "GET pods/a 404", "print a"},
		},
		"waits": {
			list{watch + "; GET services; DELETE pods/a; GET pods/a 404"},
			list{"PUT pods/a; DELETE pods/a; GET pods/a; GET pods?fieldSelector=metadata.name=a"},
			list{watch + "; GET configmaps; DELETE pods/a"},
		},
		"retry":         {list{"PUT pods/a"}, list{"PUT pods/a 409 1; PUT pods/a 500; PUT pods/a"}, list{"PUT pods/a 500"}},
		"racing status": {list{"DELETE pods/a", "DELETE pods/a 404"}, nil, list{"DELETE pods/a 403"}},
		"impersonation": {list{`GET pods 200 null null {"Impersonate-User":["a"]}`}, nil, list{"GET pods"}},
		"CRD default":   {list{site + `,"a":1,"b":1}`}, nil, list{site + `,"a":1,"b":2}`, site + `,"b":1}`}},
	} {
		t.Run(name, func(t *testing.T) {
			f := record(t, "$ client", c.recorded...)
			for _, script := range append(c.recorded, c.pass...) {
				if report := f.Compare(play(t, script)); len(report) > 0 {
					t.Errorf("%s fails:\n%s\n%s", script, report.Text("f", false), f)
				}
			}
			for _, script := range c.fail {
				if len(f.Compare(play(t, script))) == 0 {
					t.Errorf("%s passes:\n%s", script, f)
				}
			}
		})
	}
}

func TestDateOfAnEarlierDay(t *testing.T) {
	f := parse(t, "$ client\n| on <time 2020-01-02>")
	for date, want := range map[string]int{"$TODAY": 0, "2020-01-02": 0, "2020-01-03": 1} {
		if got := len(f.Compare(play(t, "print on "+date))); got != want {
			t.Errorf("%s: %d differences, want %d", date, got, want)
		}
	}
}

const edited = `# kuberow recording, format 8
# About the file.
$ client
# About the rule.
ignore field build

# About the request.
> PUT /api/v1/namespaces/default/pods/a
    coin: <varies>
    # About the field.
    size: 1
# About the status.
< 200 OK
    # About the assertion.
    limit: 10

# About the output.
| done
# The end.
`

func TestUpdateKeepsEdits(t *testing.T) {
	const script = `PUT pods/a 200 {"build":"$A","coin":"heads","size":2} {"limit":10}; print done`
	if got := record(t, edited, script).String(); got != strings.Replace(edited, "size: 1", "size: 2", 1) {
		t.Errorf("got\n%s", got)
	}
	if got := record(t, edited, script+"!").String(); !strings.Contains(got, "# About the output.\n| done!") {
		t.Errorf("got\n%s", got)
	}
	for _, broken := range []string{strings.Replace(script, "10", "11", 1), "print done"} {
		_, err := parse(t, edited).Merge([]*Run{play(t, broken)}, true)
		if err == nil || !strings.Contains(err.Error(), "line 15: the assertion") {
			t.Errorf("%s: got %v", broken, err)
		}
	}
}

func TestAnotherServersSecretsHaveNoHash(t *testing.T) {
	run := play(t, putSecrets("hunter22")+` {}; PUT pods/a 200 {"env":"a=hunter22"}; print aHVudGVyMjI=`)
	f, err := parse(t, "$ client").Merge([]*Run{run}, false)
	if err != nil {
		t.Fatal(err)
	}
	if text := f.String(); strings.Count(text, "<secret:1>") != 3 || strings.Contains(text, hash("hunter22")) {
		t.Errorf("got\n%s", text)
	}
}

func TestAbsolutePathIsAnObstacle(t *testing.T) {
	dir := t.TempDir()
	for word, want := range map[string]int{dir: 1, "--from-file=key=" + dir: 1, ".": 0, "/": 0, "/api/v1": 0} {
		if got := parse(t, "").Obstacles(play(t, "print a"), []string{"client", word}); len(got) != want {
			t.Errorf("%s: got %q", word, got)
		}
	}
}

// A file that is accepted can be written back, compared, reported and updated.
func FuzzFile(f *testing.F) {
	script := putSecrets("app:$A@db") + ` {}; PUT pods/a 200 {"a":"b\nc\n","size":[1]}; print $B`
	f.Add(edited)
	f.Add(nested)
	f.Add(flat)
	f.Add(nested + "<<<<<<< a\n| a\n=======\n| b\n>>>>>>> b\n")
	f.Add(record(f, "$ client", script, script+"; GET pods; print more").String())
	run := play(f, script)
	f.Fuzz(func(t *testing.T, text string) {
		file, err := Parse(text)
		if HasConflicts(text) {
			file, err = ParseConflicted(text)
		}
		if err != nil || len(file.commands()) != 1 {
			return
		}
		report := file.Compare(run)
		if again := parse(t, file.String()).Compare(run); (len(again) == 0) != (len(report) == 0) {
			t.Errorf("another verdict once written as %q", file)
		}
		if strings.ContainsAny(report.Text("f", false)+file.Uncompared(), "\x1b\r\u009b") {
			t.Error("the report has a control character")
		}
		if _, err := file.Merge([]*Run{run}, true); err != nil && !strings.Contains(err.Error(), "assertion") {
			t.Error(err)
		}
	})
}

// Any key and value survive the file, and are told from another value.
func FuzzValue(f *testing.F) {
	for _, text := range []string{
		"", "a: b", "|", "true", " a\n\n# b \n", "<varies>", "<number>", `"`, "\x1b\t", "<optional>",
	} {
		f.Add(text, text)
	}
	f.Fuzz(func(t *testing.T, key, value string) {
		send := func(value string) *Run {
			run := NewRun(time.Now())
			run.Begin()
			run.Observe(Exchange{Method: "PUT", Path: "/a", Status: 200, Sent: object{key: value}}, true)
			run.End(value, 0)
			return run
		}
		file, err := parse(t, "$ client").Merge([]*Run{send(value)}, true)
		if err != nil {
			t.Fatal(err)
		}
		if len(file.Compare(send(value))) > 0 || len(file.Compare(send(value+" "))) == 0 {
			t.Errorf("wrong verdict on %s:\n%s", strconv.Quote(value), file)
		}
	})
}

func TestOnlyAssertedReadsAreKept(t *testing.T) {
	for _, asserted := range []bool{false, true} {
		step := record(t, "# kuberow recording, format 4\n$ client\n", "GET pods").Steps[0]
		if asserted {
			step.requests[0].assertions = []line{{key: "kind", text: "PodList"}}
		}
		run := NewRun(time.Now())
		run.Begin()
		run.DropReads(step)
		run.Observe(Exchange{Method: "GET", Path: "/api/v1/pods", Status: 200, Answered: object{"kind": "PodList"}}, true)
		if kept := stringAt(run.current().exchanges[0].Answered, "kind") != ""; kept != asserted {
			t.Errorf("the read is asserted: %t, but kept: %t", asserted, kept)
		}
	}
}
