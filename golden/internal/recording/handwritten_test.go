package recording

import (
	"fmt"
	"strings"
	"testing"
)

const (
	putHead    = "$ client\n> PUT /a\n"
	okStatus   = "< 200 OK\n"
	flatHeader = "# kuberow recording, format 3\n"
)

// putFile returns a recording of one request with the given lines as its body.
func putFile(lines ...string) string {
	return putHead + "    " + strings.Join(lines, "\n    ") + "\n" + okStatus
}

func TestMistakesAreReportedWithTheirLine(t *testing.T) {
	for text, line := range map[string]int{
		"| a":                                1,
		"! a\n| b":                           2,
		"$ a\n> nowhere\n" + okStatus:        2,
		"$ a\n" + okStatus:                   2,
		"$ a\n    b: 1":                      2,
		"$ a\n    b":                         2,
		"$ a\n    ~ b":                       2,
		"$ a\n    in the background":         2,
		putHead + "    a: 1":                 2,
		putHead + "< fine":                   3,
		putHead + okStatus + okStatus:        4,
		putHead + okStatus + "    a":         4,
		putHead + "    a: !!str 1\n| b":      3,
		putFile("a: 1") + "    ~ b":          5,
		putFile("{}"):                        3,
		putFile("(stdin): [a]"):              3,
		putFile("(body): {a: 1}"):            3,
		flatHeader + putFile("a"):            4,
		flatHeader + putFile("~ a"):          4,
		"! a\nignore order":                  2,
		"$ a\n\nignore order":                3,
		"$ a\n| b\nignore order":             3,
		"$ a\n? 1\nignore order":             3,
		putHead + okStatus + "ignore order":  4,
		"ignore everything":                  1,
		"ignore fields a":                    1,
		"ignore field":                       1,
		"ignore field a b":                   1,
		"ignore field a in pods":             1,
		"ignore order of writes":             1,
		"ignore request GET /pods?limit=500": 1,
		"ignore field \xff in PUT /a":        1,
	} {
		if _, err := Parse(text); err == nil || !strings.HasPrefix(err.Error(), fmt.Sprintf("line %d:", line)) {
			t.Errorf("%q: got %v, want an error in line %d", text, err, line)
		}
	}
}

func TestFileIsWrittenAsItWasRead(t *testing.T) {
	const nested = "# kuberow recording, format 8\n"
	const request = "$ a\n\n> PUT /a\n"
	for _, text := range []string{
		nested + "# deterministic: 1\n$ a\n# deterministic: only a comment\n$ b\n",
		nested + request + okStatus + "\n$ b\n| c\n",
		nested + request + "    a: |\n      b\n      # c\n    # c\n    d: 1\n" + okStatus,
		nested + "# shell: bash\n$ cat <<END\n\n# a  \n> b\nEND\n| c\n",
		nested + request + okStatus + "    a: |\n        b\n        c\n",
		nested + "$ a\n# user-agent: comment/1\n$ b\n",
		nested + request + "    a<varies>: 1\n    a<varies>:\n      b: 1\n" + okStatus,
		nested + request + "    (background): false\n" + okStatus,
	} {
		if got := parse(t, text).String(); got != text {
			t.Errorf("got:\n%swant:\n%s", got, text)
		}
	}
}

func TestHandwrittenLayoutIsNormalized(t *testing.T) {
	const nested = "# kuberow recording, format 8\n"
	const converted = nested + "# shell: sh\n# pod-simulation: ready\n"
	for _, c := range []struct{ name, text, want string }{
		{"empty file", "", nested},
		{"no blank line", putHead + okStatus, nested + "$ client\n\n> PUT /a\n" + okStatus},
		{"indented setting of format 3", flatHeader + "  # deterministic: 1", converted + "# deterministic: 1\n" + unknownFindings + "\n"},
		{
			"body of format 3", flatHeader + "$ a\n> PUT /a\n    in the background\n    a.b: 1\n" + okStatus,
			converted + unknownFindings + "\n$ a\n\n> PUT /a\n    (background): true\n    a:\n      b: 1\n" + okStatus,
		},
	} {
		if got := parse(t, c.text).String(); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestHandwrittenFiles(t *testing.T) {
	const (
		plain   = putHead + okStatus
		ordered = plain + "\n> POST /b\n" + okStatus
		watcher = "$ client\n> GET /w?watch=true\n" + okStatus + ">? GET /a\n" + okStatus
		watch   = "GET /w?watch=1; "
	)
	for _, c := range []struct{ name, file, passes, fails string }{
		{"field", "ignore field a.b\n" + plain, "PUT /a > {a: {b: [1]}}", "PUT /a > {a: {bc: 1}}"},
		{"field of a route", "ignore field x in PUT /a\n" + ordered, "PUT /a > {x: 1}; POST /b",
			"PUT /a; POST /b > {x: 1}"},
		{"request", "ignore request POST *\n" + plain, "PUT /a; POST /c", "PUT /a; PUT /c"},
		{"response", "ignore response PUT /a\n" + plain, "PUT /a with {warnings: [w]}", "PUT /a 201"},
		{"line", "$ client\nignore output Retrying*", "print Retrying now", "print Failed"},
		{"masked line", "$ client\nignore output took 0s", "print took 0s", "print took 9h"},
		{"line with a placeholder", "$ client\nignore output took*\n| took <varies>", "print ", "print a"},
		{"text like a placeholder", putFile(`a: "null"`), "PUT /a > {a: 'null'}", "PUT /a > {a: null}"},
		{"two varying keys", putFile("a<varies>: 1", "a<varies>: 1"), "PUT /a > {ab: 1, ac: 1}", "PUT /a > {ab: 1}"},
		{"repeated write", plain + "> PUT /a\n" + okStatus, "PUT /a; PUT /a", "PUT /a"},
		{"repeated warning", plain + "    (warning): w\n    (warning): w", "PUT /a with {warnings: [w, w]}",
			"PUT /a with {warnings: [w]}"},
		{"command in place of a controller", putFile("(background): true"), "background PUT /a", "PUT /a"},
		{"all output", "ignore output\n" + plain, "PUT /a; print a", "print a"},
		{"order", "ignore order\n" + ordered, "POST /b; PUT /a", "POST /b"},
		{"order around an ignored write", "ignore request POST *\n" + ordered + "> PUT /c\n" + okStatus,
			"PUT /a; PUT /c", "PUT /c; PUT /a"},
		{"controller", plain + "\n> POST /b\n    (background): true\n" + okStatus,
			"background POST /b; PUT /a", "PUT /a; POST /b"},
		{"boolean", putFile("a: <boolean>", "b: <boolean>"), "PUT /a > {a: true, b: false}",
			"PUT /a > {a: true, b: 0}"},
		{"number", putFile("a: <number>"), "PUT /a > {a: 1}", "PUT /a > {a: null}"},
		{"number, not a list", putFile("a: <number>"), "PUT /a > {a: 1.5}", "PUT /a > {a: []}"},
		{"number, not a map", putFile("a: <number>"), "PUT /a > {a: -1}", "PUT /a > {a: {}}"},
		{"varying name", "$ client\n>? PUT /a\n    metadata: {name: a-<varies>}\n" + okStatus,
			"PUT /a > {metadata: {name: a-1}}", "PUT /a > {metadata: {name: b-1}}"},
		{"asserted optional read", "$ client\n>? GET /a\n" + okStatus + "    a: 1", "GET /a < {a: 1}", "print "},
		{"prompted read", watcher, watch + "GET /a 404", watch + "GET /a 403"},
		{"read of a later command", watcher + "$ later\n> GET /b\n" + okStatus, watch + "GET /b", watch + "GET /c"},
		{"read as another user", watcher, watch + "GET /a", watch + "GET /a with {header: {Impersonate-User: [u]}}"},
		{"poll", "$ client\n> GET /a\n" + okStatus + "> GET /b\n" + okStatus + "| x",
			"GET /a; GET /b; GET /b; print x; print x", "GET /a; GET /b; print x; print x"},
		{"addition on another server", plain + "    (set) a: 1", "PUT /a < {a: 1}",
			"PUT /a < {a: 1} with {mutated: [b]}"},
		{"removal on another server", putFile("a: 1") + "    (dropped) a: 1", "PUT /a > {a: 1}",
			"PUT /a > {a: 1} < {a: 1}"},
		{"constant beside a reading", "$ client\n| 0s at <time>", "print 0s at 2000-01-01T00:00:00Z",
			"print 1s at 2000-01-01T00:00:00Z"},
		{"shorter period", putFile("a: <varies>", "# ~ the time is about 48 hours from now"),
			"PUT /a > {a: '2000-01-03T01:00:00Z'}", "PUT /a > {a: '2000-01-02T00:00:00Z'}"},
		{"longer period", putFile("a: <varies>", "# ~ the time is about 48 hours from now"),
			"PUT /a > {a: '2000-01-02T23:00:00Z'}", "PUT /a > {a: '2000-01-05T00:00:00Z'}"},
		{"optional write", "$ client\n>? PUT /a\n    metadata: {name: a}\n" + okStatus,
			"PUT /a > {metadata: {name: a}}", "PUT /a > {metadata: {name: b}}"},
		{"reading that equaled a constant", "$ client\n| <elapsed 9s> of 9s", "print 0s of 9s", "print 0s of 8s"},
		{"key that is today's date", putFile("'2000-01-01': a"), "PUT /a > {'2000-01-01': a}",
			"PUT /a > {'2000-01-02': a}"},
		{"varying key in a list", putFile("a: [{b: 1, c<varies>: 1}, {b: 2}]"),
			"PUT /a > {a: [{b: 1, cx: 1}, {b: 2}]}", "PUT /a > {a: [{b: 1}, {b: 2, cx: 1}]}"},
		{"recording in a field", putFile("a: >-", "  "+flatHeader), "PUT /a > {a: '# kuberow recording, format 3'}",
			"PUT /a > {a: ''}"},
	} {
		frozen(t, c.name, func(t *testing.T) {
			wantVerdict(t, parse(t, c.file), c.passes, true)
			wantVerdict(t, parse(t, c.file), c.fails, false)
		})
	}
}

func TestUpdateKeepsWhatStillHolds(t *testing.T) {
	const config = "PUT /a > {kind: Secret, stringData: {a.conf: 'b: 1'}}"
	random := func(body string) string {
		return "PUT /a > " + strings.NewReplacer("X", "kq3v9zt7w2mx", "Y", "b8n4hc6rj5df").Replace(body) +
			" | PUT /a > " + strings.NewReplacer("X", "p7g2ys5ld9ue", "Y", "t6a3oi8wk4zq").Replace(body)
	}
	for _, c := range []struct{ name, file, scripts, want string }{
		{"optional request", "$ client\n>? PUT /a\n" + okStatus, "PUT /a", ">? PUT"},
		{"newly optional request", putHead + okStatus, "PUT /a | print ", ">? PUT"},
		{"any order", "$ client\n|* in any order\n| a", "print a", "|* in any order"},
		{"absent optional field", putFile("a: <optional>", "b: 1"), "PUT /a > {c: 1}", "/a a: <optional> c: 1 <"},
		{"newly optional field", putFile("a: <varies>"), "PUT /a > {a: b} | PUT /a", "a: <optional>"},
		{"number", putFile("a: <number>"), "PUT /a > {a: 1}", "a: <number>"},
		{"column widths", "$ client\n| a   <elapsed 1s>", "print a  0s", "<elapsed 1s>"},
		{"constant that is now secret", putFile("a: hunter2"),
			"PUT /a > {a: hunter2, kind: Secret, stringData: {k: hunter2}}", "!hunter2"},
		{"folded text like a comment", putFile("a: >-", "  b", "  # c", "# d", "e: 1"), "PUT /a > {a: x, e: 1}",
			"a: x # d e: 1"},
		{"indented comment", putFile("a: b", "  # c", "e: 1"), "PUT /a > {a: b, e: 1}", "a: b # c e: 1"},
		{"comment like the value", putFile("a: '# c'", "# c", "e: 1"), "PUT /a > {a: b, e: 1}", "a: b # c e: 1"},
		{"list becomes a value", putFile("a: [1]"), "PUT /a > {a: 1}", "a: 1"},
		{"added random value", putFile("a: |", "  b <varies:7>", "  c"), random(`{a: "a Y\nb X\nc\n"}`),
			"b <varies:7>"},
		{"outdated placeholder", putFile("a: x<varies>"), "PUT /a > {a: b}", "a: b"},
		{"whole file", putFile("stringData: {a.conf: <varies>}"), config, "a.conf: <varies>"},
		{"file by settings", putFile("kind: Secret"), config, "b: <secret"},
		{"comment of a changed line", "$ client\n# why\n| a", "print b", "# why | b"},
		{"comment of a lost line", "$ client\n# why\n| a\n| b\n| c", "print b", "# why $ client | b"},
		{"comment of a lost item", putFile("a:", "# why", "- b", "- c"), "PUT /a > {a: [c]}", "# why $ client"},
		{"numbers", putFile("a: old <varies:7>"), random("{a: new X}"), "a: new <varies:7>"},
		{"split number", putFile("a: <varies:7>", "b: <varies:7>"), random("{a: X, b: Y}"), ":7> b: <varies:8>"},
		{"joined numbers", putFile("a: <varies:7>", "b: <varies:8>"), random("{a: X, b: X}"), ":7> b: <varies:7>"},
		{"withheld secret", putFile("a: <secret:7>"), random("{a: X}"), "a: <varies:"},
		{"optional field of a lost item", putFile("a: [{name: b, v: <optional>}, {name: c, v: 1}]"),
			"PUT /a > {a: [{name: c, v: 1}]}", "!<optional>"},
		{"far optional item", flatHeader + putFile("a[5000]: <optional>"), "PUT /a", "!<ignored>"},
		{"comment below an empty block", putFile("a: |", "# c", "e: 1"), "PUT /a > {a: b, e: 1}", "a: b # c e: 1"},
		{"comment like a block's line", putFile("a: |", "  # c", " # c", "e: 1"), "PUT /a > {a: b, e: 1}", "b # c e"},
	} {
		frozen(t, c.name, func(t *testing.T) { wantPart(t, updated(t, c.file, c.scripts).String(), c.want) })
	}
}

func TestUpdateKeepsAKeyOfFormat3ThatIsNoPath(t *testing.T) {
	for _, key := range []string{"a[b]", "a[-1]", "a[1", "a..b", "a."} {
		field := key + ": <optional>"
		wantPart(t, updated(t, flatHeader+putFile(field), "PUT /a").String(), "PUT /a "+field)
	}
}

func TestConflictNamesACommandThatOneSideAdded(t *testing.T) {
	for _, text := range []string{
		"<<<<<<< ours\n$ a\n$ added\n=======\n$ a\n>>>>>>> theirs\n",
		"$ a\n<<<<<<< ours\n=======\n$ added\n>>>>>>> theirs\n",
	} {
		_, err := ParseConflicted(text)
		wantPart(t, fmt.Sprint(err), "$ added")
		if !HasConflicts(text) {
			t.Errorf("no conflict found in %q", text)
		}
	}
}

func TestOlderAssertionsAreAdoptedIfTheyHold(t *testing.T) {
	const script = "PUT /a < {size: 1}"
	f := updated(t, "$ client", script+" | "+script+"; PUT /b")
	assertions := []Assertion{{0, "PUT /a", "size: 1"}, {0, "PUT /a", "size: 2"}, {0, "PUT /b", "size: 1"}}
	if dropped := f.Adopt(assertions, []*Run{session(t, script)}); len(dropped) != 2 {
		t.Errorf("dropped %v, want the last two", dropped)
	}
	wantPart(t, f.String(), "OK size: 1")
}
