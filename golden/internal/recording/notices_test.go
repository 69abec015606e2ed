package recording

import (
	"fmt"
	"os"
	"path"
	"strings"
	"testing"
)

func TestWhatAFileCannotCheckIsNamed(t *testing.T) {
	varyingFields := func(names string) string {
		return putFile(each(strings.Fields(names), func(name string) string { return name + ": <varies>" })...)
	}
	for file, want := range map[string]string{
		putFile("a: <number>", "b: <boolean>", "c: 1", `d: "<number>"`, "e: <varies>"): "a, b, e",
		putFile("a: <varies>") + putFile("a: <varies>"):                                "a",
		putHead + okStatus + ">? GET /a\n" + okStatus + "| a":                          "",
		"$ a\n| <varies>":                "output in line 2",
		"$ a\n|? a":                      "output in line 2",
		varyingFields("a b c d e f"):     "a, b, c, d, e, f",
		varyingFields("a b c d e f g h"): "a, b, c, d, e, f, and 2 more",
	} {
		if got := parse(t, file).Uncompared(); got != want {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
	}
	for _, c := range []struct {
		header, script string
		want           bool
	}{
		{"", "PUT a with {mutated: [a]}", false},
		{"", "background PUT a with {mutated: [a]}", true},
		{flatHeader, "PUT a with {mutated: [a]}", false},
		{flatHeader, "PUT a", false},
	} {
		if got := parse(t, c.header+"$ a").HasUnrecordedMutations(session(t, c.script)); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

func TestWhatCountsAsRecorded(t *testing.T) {
	for _, c := range []struct {
		file                     string
		checksNothing, failsAnew bool
	}{
		{"$ a", true, false},
		{"! a", true, false},
		{"$ a\nignore request * *", true, false},
		{"$ a\n| b", false, true},
		{"$ a\n? 1", true, false},
		{"$ a\n? 2", true, true},
		{putHead + okStatus, false, true},
	} {
		f := parse(t, c.file)
		got := c
		got.checksNothing = f.ChecksNothing()
		got.failsAnew = f.Steps[0].BeginsToFail(1)
		if got != c || f.Steps[0].BeginsToFail(0) {
			t.Errorf("got %+v, want %+v", got, c)
		}
	}
	wantVerdict(t, parse(t, "$ a\n? 1"), "print ", false)
	for script, want := range map[string]bool{"PUT a": false, "PUT a 400": true, "GET a 404": false} {
		if got := session(t, script).HasRejection(); got != want {
			t.Errorf("%s is a rejection: %t, want %t", script, got, want)
		}
	}
}

func TestLargeOrBinaryInputIsHashed(t *testing.T) {
	for input, want := range map[string]string{
		strings.Repeat("a", 64<<10):   "aaa",
		strings.Repeat("a", 64<<10+1): "65537 bytes",
		strings.Repeat("a", 8<<20):    "8388608 bytes",
		strings.Repeat("a", 8<<20+1):  "more than 8 MiB",
		"a\x00":                       "2 bytes",
		"a\xff":                       "2 bytes",
	} {
		var in Input
		in.Add([]byte(input[:len(input)-1]))
		in.Add([]byte(input[len(input)-1:]))
		if got := in.text(); !strings.HasPrefix(got, want) {
			t.Errorf("%d bytes: got %.40q, want %q", len(input), got, want)
		}
	}
	wantPart(t, merge(t, "$ client", execWith(inputTooLarge)).Unseen(), "the input of exec")
}

func TestObstaclesToReplayingACommand(t *testing.T) {
	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	f := updated(t, "$ earlier", "GET pods/read; POST pods > {metadata: {name: web}}; DELETE jobs")
	for _, c := range []struct {
		argument, script string
		want             int
	}{
		{"-", "print ", 1},
		{"-f-", "print ", 1},
		{"--filename=-", "print ", 1},
		{t.TempDir(), "print ", 1},
		{executable, "print ", 1},
		{"/dev/null", "print ", 0},
		{"get", "GET pods/web-0", 0},
		{"get", "GET pods/read < {metadata: {name: read}}", 1},
		{"get", "GET pods/other 404", 0},
		{"get", "GET /api/v1/nodes/one", 0},
		{"get", "GET /api/v1/namespaces/other/pods", 0},
		{"create", "POST /api/v1/namespaces/other/pods 201", 1},
		{"create", "POST pods 201 < {metadata: {name: new}}; GET pods/new", 0},
	} {
		if got := f.Obstacles(session(t, c.script), []string{"kubectl", c.argument}); len(got) != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestSecretsThatACommandMayKnow(t *testing.T) {
	const uses = ` < [{secret: {secretName: a}}, {secretRef: {name: b}}, {secretKeyRef: {name: c}},
		{configMap: {name: d}}, {secret: {}}]`
	f := updated(t, "$ earlier", "PUT secrets/written; POST secrets > {metadata: {name: <suffix>}}")
	for script, want := range map[string]string{
		"GET pods/p" + uses:                      "[written]",
		"GET pods/p" + uses + "; GET pods/p/log": "[a b c written]",
		"GET jobs/j" + uses + "; GET pods/p/log": "[written]",
	} {
		if got := fmt.Sprint(each(f.SecretPaths(session(t, script)), path.Base)); got != want {
			t.Errorf("%s: got %s, want %s", script, got, want)
		}
	}
}

func TestAppendedCommandWithholdsSecrets(t *testing.T) {
	const packed = "{data: {release: H4sIAAAA}}" // the start of gzip data
	const read = "GET secrets/s < {stringData: {a: shop, b: postgres, c: hunter2.x}}; "
	for _, c := range []recordedCase{
		{"compressed Secret", "GET secrets/s < [" + packed + ", {data: {a: YQ==}}]; print a", "|? <optional>"},
		{"without output", "GET secrets/s < " + packed, "!<optional>"},
		{"own compressed Secret", "PUT secrets/s > " + packed + " < [" + packed + ", {data: {a: YQ==}}]; print a",
			"| a"},
		{"compressed ConfigMap", "GET configmaps/c < " + packed + "; print a", "| a"},
		{"earlier names", read + "print shop postgres", "| shop postgres"},
		{"argument", read + "print a", "$ client <secret:1>"},
		{"argument with a slash", "GET secrets/s < {stringData: {a: open / sesame}}", "!sesame"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := updated(t, "$ earlier", "POST pods > {metadata: {name: shop}, spec: {image: postgres}}")
			f.Append(session(t, c.scripts), []string{"client", "hunter2.x", "open / sesame"},
				func(words []string) string { return strings.Join(words, " ") })
			wantPart(t, f.String(), c.want)
		})
	}
	checkRecorded(t, []recordedCase{{"on a new cluster", "GET secrets/s < " + packed + "; print a", "| a"}})
}

func TestOnlyDataMakesASecretCompressed(t *testing.T) {
	for field, want := range map[string]bool{"data": true, "metadata": false} {
		if got := HasPacked(object{field: object{"a": "H4sIAAAA"}}); got != want {
			t.Errorf("gzip in %s: got %t", field, got)
		}
	}
}

// These check which values a report shows, and not its wording.
func TestReportShowsWhatChanged(t *testing.T) {
	const value = "PUT /a > {a: abcxyz}"
	for _, c := range []struct{ name, file, script, want string }{
		{"alphabet", putFile("a: <varies:1>", "# ~ <varies:1> is hexadecimal"), value, "is not hexadecimal"},
		{"length", putFile("a: <varies:1>", "# ~ <varies:1> has 18 to 30 characters"), value, "has 6 characters"},
		{"other request", putFile("a: 1"), "DELETE /b > {a: 1}", "+ a: 1"},
		{"block becomes a line", putFile("a: |", "  b", "  c"), value, "/a - a: |"},
		{"two tags of other fields", putFile("a: 'x:1'", "b: 'y:1'"), "PUT /a > {a: 'x:2', b: 'y:2'}", "+ b: y:2"},
		{"two outputs", putHead + okStatus + "| a", "PUT /a 201; print b", "+ | b"},
		{"list becomes a map", putFile("a: [0, 1]"), "PUT /a > {a: {b: 1}}", "- a[0]: 0 - a[1]: 1 + a.b: 1"},
		{"item after a placeholder", putFile("a: [x<varies>, kept]"), "PUT /a > {a: [new, xy, kept]}", "!kept"},
		{"closest request", putFile("a: 1", "b: 1"), "PUT /a > {a: 2, b: 2}; PUT /a > {a: 1, b: 3}", "- b: 1 + b: 3"},
		{"block", putFile("a: |", "  same", "  old"), `PUT /a > {a: "same\nnew\n"}`, "!same"},
		{"value without a name", putFile("a: [{value: 1}]"), "PUT /a > {a: [{value: 2}]}", "+ a[0].value: 2"},
		{"two images", putFile("a: {image: 'a:1'}", "b: {image: 'b:1'}"),
			"PUT /a > {a: {image: c}, b: {image: c}}", "- b.image: b:1"},
		{"list in a shifted item", putFile("a: [{name: b, args: [kept]}]"),
			"PUT /a > {a: [{name: new}, {name: b, args: [kept]}]}", "!kept"},
		{"map becomes a list", putFile("a: {b: 1}"), "PUT /a > {a: [0, 1]}", "- a.b: 1 + a[0]: 0 + a[1]: 1"},
		{"appended item", putFile("a: [kept]"), "PUT /a > {a: [kept, new]}", "!kept"},
		{"item in another position", putFile("a: [<ignored>, b]"), "PUT /a > {a: [b]}", "- a[1]: b + a[0]: b"},
		{"equally close requests", putFile("a: 1"), "PUT /a > {a: 2}; PUT /a > {a: 3}", "- a: 1 + a: 2"},
		{"unrelated write", putFile("a: 1"), "POST /b > {a: 1}", "+ a: 1"},
		{"rejected write", putFile("a: 1") + "    (dropped) a: 1", "PUT /a 403 > {a: 1}", "- (dropped) a: 1"},
		{"no longer empty", putFile("a: ''"), "PUT /a > {a: [{fieldsType: FieldsV1}]}", "+ a: <copy>"},
		{"images without tags", putFile("a: {image: c}", "b: {image: c}"),
			"PUT /a > {a: {image: d}, b: {image: d}}", "+ b.image: d"},
		{"mistyped hash", putFile("a: <varies> = <hashed 0 ab><varies>!"), value, "+ a: abcxyz"},
		{"trait of another value", putFile("a: <varies:1>", "# ~ <varies:2> has 6 characters"), value, "!has 0"},
		{"removed placeholder", putFile("a: [x<varies>, kept, last]"), "PUT /a > {a: [kept]}", "!kept"},
		{"moved and removed items", putFile("a: [first, b, c, gone]"), "PUT /a > {a: [b, c, first]}", "!first"},
		{"key as format 3 spells it", flatHeader + putFile("a.b<varies>: 1"), "PUT /a", "- a.b<varies>: 1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			wantPart(t, parse(t, c.file).Compare(session(t, c.script)).Text("f", false), c.want)
		})
	}
}
