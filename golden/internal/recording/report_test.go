package recording

import (
	"archive/tar"
	"bytes"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"
)

func TestReports(t *testing.T) {
	const (
		labeled = `PUT pods/a 200 {"metadata":{"v":"old"},"c":{"image":"a:old"}}; ` +
			`PUT pods/b 200 {"t":{"metadata":{"v":"old"}},"c":{"image":"b:old"},"mode":"old"}`
		variables = `PUT pods/a 200 {"env":[{"name":"A","value":"old"},{"name":"B","value":"old"}]}`
	)
	for name, c := range map[string]struct{ was, now, want string }{
		"repeated changes come last": {
			labeled, strings.ReplaceAll(labeled, "old", "new"),
			`^.*\n.*pods/b\n.*\n  \+ mode: new\nRepeated changes:\n(f:[68]: 2 times, .*\n.*old\n.*new\n){2}$`,
		},
		"two variables are two changes": {variables, strings.ReplaceAll(variables, "old", "new"), `(?s)name: A.*name: B`},
		"removed item":                  {`PUT pods/a 200 [1,2,3]`, `PUT pods/a 200 [2,3]`, `pods/a\n  - \[0\]: 1\n$`},
		"moved item":                    {`PUT pods/a 200 [1,2,3]`, `PUT pods/a 200 [2,3,1]`, `\[0\] moved to position 2`},
		"broken trait":                  {putSecrets("$A"), putSecrets("short"), `\+ ~ <varies:1> has 5 characters`},
		"command and names appear once": {
			writeWith("PUT", "", "a", `"a":1`) + "; print a", writeWith("PUT", "", "a", `"a":2`) + "; print b",
			`^\$ client\n.*configmaps/a\n[^$]*$`,
		},
		"one parameter for two methods": {
			"PUT pods/a?timeout=1; PATCH pods/b?timeout=1", "PUT pods/a?timeout=2; PATCH pods/b?timeout=2", `2 times`,
		},
		"one of two new items repeats": {
			"PUT pods/a 200 [1]; PUT pods/b 200 [1]", "PUT pods/a 200 [1,2,3]; PUT pods/b 200 [1,2]",
			`2 times.*\n  \+ \[1\]: 2\n$`,
		},
		"last character of a file": {
			putSecrets(`a:\t1\nb:\t2`), putSecrets(`a:\t1\nb:\t3`), `secrets/s\n  - .*key.b: .*\n  \+ .*\n$`,
		},
		"one of two escapings": {
			putSecrets("hunter/2") + `; PUT pods/a 200 ["hunter/2,hunter%2F2"]`,
			putSecrets("hunter/2") + `; PUT pods/a 200 ["hunter/2,hunter/2"]`, `\+ ~ .* is not escaped for a URL`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			wantMatch(t, record(t, "$ client", c.was).Compare(play(t, c.now)).Text("f", false), c.want)
		})
	}
}

func TestReportInColor(t *testing.T) {
	const want = "$ client\n\x1b[1mf:2: output\x1b[0m\n\x1b[31m  - | a\x1b[0m\n\x1b[32m  + | b\x1b[0m\n"
	if got := parse(t, "$ client\n| a").Compare(play(t, "print b")).Text("f", true); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLongDifferenceIsAbridgedIfThatSavesLines(t *testing.T) {
	for lines, want := range map[int]string{1001: "!not shown", 1002: "(2 lines not shown)"} {
		run := play(t, "print "+strings.Repeat("a\n", lines))
		wantPart(t, parse(t, "$ client").Compare(run).Text("f", false), want)
	}
}

func TestChangedSettingIsNamed(t *testing.T) {
	send := func(config string) *Run { return sendTo("secrets", object{"stringData": object{"app.conf": config}}) }
	for config, setting := range map[string]string{
		"to: hidden\nroute:\n- é: x\n  every: hidden-old\n":      `route[0].every`,
		"to: |\n  hidden: x\n  hidden-old\nb: 'it''s'\n":         `to`,
		`{"é":"hidden","db":{"url":"hidden\u0026-old"}}`:         `db.url`,
		"[db]\nuser = hidden\nuser = \"hidden-old\"\nhidden==\n": `db["user (2)"]`,
		"export A=hidden\r\nB=hidden-old\r\n":                    `B`,
		"port 1\nrequirepass hidden-old\n":                       `requirepass`,
		"a: 1\nkXqPzRhiddenWvT: hidden-old\n":                    `["(other text)"]`,
		"maxIdleConns: hidden-old\n":                             `maxIdleConns`,
		"a: 1 # hidden-old\n":                                    `["(other text)"]`,
		"a: 1\napi_tokens: {hidden-old: ada}\nhidden1a2b3: x\n":  `["(other text)"]`,
	} {
		f := merge(t, "$ client", send(config))
		report := f.Compare(send(strings.Replace(config, "old", "new", 1))).Text("f", false)
		if strings.Count(report, setting+": <secret") != 2 || strings.Count(report, "<secret") != 2 {
			t.Errorf("%q: want only %s in\n%s", config, setting, report)
		}
		if strings.Contains(f.String()+report, "hidden") || len(f.Compare(send(config))) > 0 {
			t.Errorf("%q leaks or fails:\n%s%s", config, f, report)
		}
		for i := range config {
			if changed := config[:i] + "x" + config[i:]; len(f.Compare(send(changed))) == 0 {
				t.Errorf("%q passes", changed)
			}
		}
	}
}

// Helm's toYaml quotes only the passwords that need it.
func TestRandomSettingNeverFailsByChance(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	const letters = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	for _, alphabet := range []string{letters, letters + ` !"#$%&'()*,:;?@[]{|}`} {
		send := func() *Run {
			password := make([]byte, 24)
			for i := range password {
				password[i] = alphabet[random.IntN(len(alphabet))]
			}
			config, err := yaml.Marshal(object{"user": "app", "password": string(password)})
			if err != nil {
				t.Fatal(err)
			}
			return sendTo("secrets", object{"stringData": object{"app.yaml": string(config)}})
		}
		for range 5 {
			f := merge(t, "$ client", send(), send(), send())
			if strings.Contains(f.String(), otherText) != (alphabet == letters) {
				t.Errorf("only a file with a plain password is divided, but got:\n%s", f)
			}
			for range 40 {
				if report := f.Compare(send()); len(report) > 0 {
					t.Fatalf("%s%s", f, report.Text("f", false))
				}
			}
		}
	}
}

func TestPasswordInABlockIsMasked(t *testing.T) {
	const script = `PUT secrets/s 200 {"stringData":{"a":"pass:\tZebra-crossing\npassword:\t>-\n\tBadger-lemon"}} {}; ` +
		`PUT pods/a 200 {"a":"Zebra-crossing","b":"Badger-lemon"}`
	wantMatch(t, record(t, "$ client", script).String(), `a: <secret .*\n +b: <secret `)
}

func TestOrdinaryWordsStayReadable(t *testing.T) {
	const script = `PUT secrets/s 200 {"stringData":{"tls":"true","port":"5432","pin":"7391"}} {}; ` +
		`PUT pods/a 200 {"a":"true","b":"db:5432","c":"7391"}`
	wantMatch(t, record(t, "$ client", script).String(), `a: "true"\n +b: db:5432\n +c: <secret `)
}

func execWith(input string) *Run {
	run := NewRun(time.Now())
	run.Begin()
	run.Observe(Exchange{
		Method: "GET", Path: "/api/v1/pods/a/exec", Query: url.Values{"stdin": {"true"}}, Status: 101,
		Header: http.Header{"Upgrade": {"websocket"}}, Input: &Input{data: []byte(input)},
	}, true)
	run.End("", 0)
	return run
}

func TestInputIsCompared(t *testing.T) {
	archive := func(content string, modified int64) string {
		var out bytes.Buffer
		header := &tar.Header{Name: "a", Size: int64(len(content)), ModTime: time.Unix(modified, 0)}
		if err := tar.NewWriter(&out).WriteHeader(header); err != nil {
			t.Fatal(err)
		}
		return out.String() + content
	}
	for _, c := range []struct{ recorded, same, other string }{
		{"a\n", "a\n", "b\n"}, {"", "", "a"}, {"\xff", "\xff", "\xfe"}, {archive("a", 1), archive("a", 2), archive("b", 1)},
	} {
		f := merge(t, "$ client", execWith(c.recorded))
		if len(f.Compare(execWith(c.same))) > 0 || len(f.Compare(execWith(c.other))) == 0 || f.Unseen() != "" {
			t.Errorf("wrong verdict on\n%s", f)
		}
	}
	old := parse(t, header(FlatFormat)+"\n$ a\n> GET /api/v1/pods/a/exec?stdin=true\n    (Upgrade): websocket\n< 101")
	wantPart(t, old.Compare(execWith("a")).Text("f", false), "+ (stdin): a")
}

func TestRoutineNotFoundIsNoRejection(t *testing.T) {
	const missing = `GET pods/a 404 null {"message":"gone"}; print `
	for script, want := range map[string]bool{missing + "timed out": false, missing + "gone": true, "PUT a 403": true} {
		if got := play(t, script).HasRejection(); got != want {
			t.Errorf("%s: got %t", script, got)
		}
	}
}
