package recording

import (
	"math/rand/v2"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"
)

func sendTo(resource string, body any) *Run {
	run := NewRun(time.Now())
	run.Begin()
	run.Observe(Exchange{Method: "PUT", Path: "/api/v1/" + resource + "/a", Status: 200, Sent: body}, true)
	run.End("", 0)
	return run
}

func merge(t *testing.T, text string, runs ...*Run) *File {
	t.Helper()
	f, err := parse(t, text).Merge(runs, true)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

var awkwardTexts = []string{
	"", "a", "no", "Y", "1e3", "0x1F", "010", "1_000", "1:30", "~", "null", ".inf", "2001-01-01", "<<", "=", "- a", "a: b",
	"a.b", "[0]", "{}", "|", "&a", "*a", "!a", "'", `"`, `\`, "#", " ", "\t", "\n", "\r\n", "é", "😀", "\u2028", "\x00",
	"$ rm\n", "> GET /\n", "< 200 OK\n", "# ~ a\n", "-- a --\n", "---\n", "=======\n", "# pod-simulation: full\n",
	"<varies>", `<\varies>`, "<lines:1>", "<time>", "<number>", "<ignored>", "<U+0020>", "(body)", "(background)",
	"\xff", strings.Repeat("long ", 40),
}

func generateText(r *rand.Rand) (text string) {
	for range 1 + r.IntN(2)*r.IntN(4) {
		text += awkwardTexts[r.IntN(len(awkwardTexts))]
	}
	return text
}

func generateBody(r *rand.Rand, depth int) any {
	switch kind := r.IntN(5); {
	case depth > 0 && kind < 2:
		members := object{}
		for range r.IntN(4) {
			members[generateText(r)] = generateBody(r, depth-1)
		}
		return members
	case depth > 0 && kind == 2:
		return each(make([]any, r.IntN(4)), func(any) any { return generateBody(r, depth-1) })
	case r.IntN(4) == 0:
		return []any{nil, true, 1.0, -2.5}[r.IntN(4)]
	}
	return generateText(r)
}

// The reference is the YAML parser of Kubernetes, for each body that needs no placeholder or escape.
func TestGeneratedBodiesSurviveTheFile(t *testing.T) {
	hasEscape := regexp.MustCompile(`<(\\|U\+|0x)`)
	var previous any = "another"
	for seed := range uint64(1500) {
		body := generateBody(rand.New(rand.NewPCG(seed, 0)), 4)
		text := merge(t, "$ client", sendTo("pods", body)).String()
		f := parse(t, strings.ReplaceAll(text, "\n", " \n"))
		if report := f.Compare(sendTo("pods", body)); len(report) > 0 || f.String() != text {
			t.Fatalf("seed %d: %#v became\n%s\n%s", seed, body, text, report.Text("f", false))
		}
		if !reflect.DeepEqual(body, previous) && len(f.Compare(sendTo("pods", previous))) == 0 {
			t.Fatalf("seed %d: %#v matches\n%s", seed, previous, text)
		}
		previous = body
		if members, _ := body.(object); len(members) == 0 || hasEscape.MatchString(text) {
			continue
		}
		_, written, _ := strings.Cut(strings.TrimSuffix(text, "< 200 OK\n"), "/pods/a\n")
		var read any
		if err := yaml.Unmarshal([]byte(written), &read); err != nil || !reflect.DeepEqual(read, body) {
			t.Fatalf("seed %d: Kubernetes reads %#v (%v), want %#v, from\n%s", seed, read, err, body, written)
		}
	}
}

const nested = `# kuberow recording, format 8
$ client
ignore field spec.args[0]

> PUT /api/v1/namespaces/default/pods/a
    # About the spec.
    spec:
      args:
      - <ignored>
      - "no"
      config: |
        # Not a comment.<U+0009>

        $ b
      env:
      # About the coin.
      - name: COIN
        value: <varies>
      - name: KEY
        value: <varies:7>
        # ~ <varies:7> is printable
< 200 OK
`

func TestUpdateChangesOnlyAnInsertedItem(t *testing.T) {
	const script = `PUT pods/a 200 {"spec":{"args":["$A","no"],` +
		`"config":"#\u0020Not\u0020a\u0020comment.\t\n\n$\u0020b\n",` +
		`"env":[{"name":"NEW","value":"$B"},{"name":"COIN","value":"heads"},{"name":"KEY","value":"$A"}]}}`
	want := strings.Replace(nested, "env:\n", `env:
      - name: NEW
        value: <varies:8>
        # ~ <varies:8> is printable, without spaces
        # ~ <varies:8> has 20 to 32 characters
`, 1)
	if got := record(t, nested, script).String(); got != want {
		t.Errorf("got\n%s", got)
	}
	report := parse(t, nested).Compare(play(t, script)).Text("f", false)
	if !strings.Contains(report, "+ spec.env[0].name: NEW") || strings.Count(report, "spec.") != 2 {
		t.Errorf("got\n%s", report)
	}
}

const flat = `# kuberow recording, format 3
$ client

> PUT /api/v1/namespaces/default/secrets/s
    # About the key.
    stringData.key: <varies:5>
< 200 OK
    spec.ports[0].port: 80
`

func TestUpdateConvertsFormat3(t *testing.T) {
	script := putSecrets("$A") + ` {"spec":{"ports":[{"port":80}]}}`
	if f := parse(t, flat); len(f.Compare(play(t, script))) > 0 {
		t.Errorf("the file fails as\n%s", f)
	}
	wantMatch(t, record(t, flat, script).String(),
		`(?s)format 8.*# About the key.\n    stringData:\n      key: <varies:5>.*OK\n    spec.ports\[0\].port: 80`)
}

func wantMatch(t *testing.T, text, pattern string) {
	t.Helper()
	if !regexp.MustCompile(pattern).MatchString(text) {
		t.Errorf("no match for %s in\n%s", pattern, text)
	}
}

func TestInvalidYAMLIsNamed(t *testing.T) {
	for body, want := range map[string]string{
		"    a: 1\n  b: 2":        `line \d: invalid YAML`,
		"    a: 1\n    b: c: d":   `line 4: invalid YAML`,
		"    a: 1\nb: 2":          `line 4: expected an indented field`,
		"    a: &x 1\n    b: *x":  `line 3: YAML anchors`,
		"    - a":                 `line 3: .*\(body\):`,
		"    # ~ a\n    a: 1":     `line 3: .*below a field`,
		"    a: 1\n    b: \u2028": `line 4: .*<U\+2028>`,
	} {
		_, err := Parse("$ client\n> PUT /a\n" + body + "\n< 200 OK\n")
		if err == nil {
			t.Fatalf("%q was accepted", body)
		}
		wantMatch(t, err.Error(), want)
	}
}

func TestOnlyRecordedLinesMayConflict(t *testing.T) {
	for ours, accepted := range map[string]bool{
		"    size: 1": true, "| done": true,
		"$ client": false, "ignore field build": false, "    limit: 10": false, "    # About the field.": false,
	} {
		conflict := "<<<<<<< HEAD\n" + ours + "\n||||||| base\nold\n=======\n" + ours + "0\n>>>>>>> theirs"
		f, err := ParseConflicted(strings.Replace(edited, ours, conflict, 1))
		if accepted != (err == nil) || accepted && f.String() != edited {
			t.Errorf("%q: got %v", ours, err)
		}
	}
}
