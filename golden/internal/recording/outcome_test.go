package recording

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func wantVerdicts(t *testing.T, f *File, run func(string) *Run, verdicts map[string]bool) {
	t.Helper()
	for script, passes := range verdicts {
		if report := f.Compare(run(script)); (len(report) == 0) != passes {
			t.Errorf("%s: want passing to be %t against:\n%s%s", script, passes, f, report.Text("f", false))
		}
	}
}

func TestOnlyANewFindingFails(t *testing.T) {
	diagnosed := func(findings string) *Run {
		run := play(t, "print done")
		var all []Finding
		for text := range strings.FieldsSeq(findings) {
			rule, object, _ := strings.Cut(text, ":")
			all = append(all, Finding{Rule: rule, Object: object})
		}
		generated := object{"metadata": object{"name": "job-bcdfg", "generateName": "job-"}}
		other := object{"metadata": object{"name": "job-xxxxx", "generateName": "job-"}}
		run.Diagnosed(all, []any{generated, other})
		return run
	}
	f, err := parse(t, "$ client\n# It is known.\nfinding crash pod/job-<suffix>\n").Merge([]*Run{
		diagnosed("crash:pod/job-bcdfg image:pod/test-k3j2h"), diagnosed("crash:pod/job-xxxxx image:pod/test-p0o9i late:pod/a"),
	}, true)
	if err != nil {
		t.Fatal(err)
	}
	wantPart(t, f.String(), "# It is known. finding crash pod/job-<suffix> finding image pod/test-<varies> finding? late pod/a")
	wantVerdicts(t, f, diagnosed, map[string]bool{
		"": true, "crash:pod/job-xxxxx image:pod/test-other": true, "late:pod/a": true,
		"late:pod/b": false, "image:pod/job-xxxxx": false,
	})
	wantVerdicts(t, parse(t, "# kuberow recording, format 7\n$ client\n| done\n"), diagnosed, map[string]bool{"late:pod/b": true})
}

func TestAReplacedPasswordIsAFinding(t *testing.T) {
	for script, want := range map[string]int{
		putSecrets("$A", "$B"):                                              1,
		putSecrets("$A", "constant"):                                        1,
		putSecrets("app:$A@db", "app:$B@db"):                                1,
		putSecrets("$A", "$A"):                                              0,
		putSecrets("one-value", "another"):                                  0,
		putSecrets("app:$A@db", "app:$A@other"):                             0,
		putSecrets("$A") + "; DELETE secrets/s; " + putSecrets("$B"):        0,
		strings.ReplaceAll(putSecrets("$A", "$B"), "/s ", "/s?dryRun=All "): 0,
	} {
		if f := record(t, "$ client", script); len(f.ReplacedSecrets()) != want {
			t.Errorf("%s: got %v from\n%s", script, f.ReplacedSecrets(), f)
		}
	}
}

func TestAControllersObjectIsCompared(t *testing.T) {
	patch := func(sent, stored string) string {
		return fmt.Sprintf("background PATCH configmaps/a > %s < {metadata: {name: a, uid: u, resourceVersion: '7'}, data: {%s}}", sent, stored)
	}
	twoWrites := func(size string) string {
		return patch("{data: {size: "+size+"}}", "size: "+size) + "; " + patch("{data: {done: x}}", "done: x, size: "+size)
	}
	run := func(script string) *Run { return session(t, script) }
	f := updated(t, "$ client", twoWrites("ten"))
	wantPart(t, f.String(), "= /api/v1/namespaces/default/configmaps/a data: done: x size: ten")
	wantVerdicts(t, f, run, map[string]bool{
		twoWrites("ten"): true, patch("{data: {done: x, size: ten}}", "done: x, size: ten"): true,
		twoWrites("many"): false, "print nothing": false,
	})
	ignoring := parse(t, "ignore field data.size in PATCH */configmaps/*\n"+f.String())
	wantVerdicts(t, ignoring, run, map[string]bool{twoWrites("many"): true})

	older := "# kuberow recording, format 7\n$ client\n> PATCH /api/v1/namespaces/default/configmaps/a\n" +
		"    (background): true\n    data: {done: x}\n< 200 OK\n    data.size: ten\n"
	wantVerdicts(t, parse(t, older), run, map[string]bool{twoWrites("ten"): true, patch("{data: {done: z}}", "size: ten"): false})
	wantPart(t, updated(t, older, twoWrites("ten")).String(), "configmaps/a data: done: x size: ten < 200 OK data.size: ten")
}

func TestAShuffledListIsComparedInAnyOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	list := func(items ...string) string {
		random.Shuffle(len(items), func(i, j int) { items[i], items[j] = items[j], items[i] })
		return "[" + strings.Join(items, ",") + "]"
	}
	body := func(verb, args string) string {
		return `PUT pods/a 200 {"args":` + args + `,"rules":` + list(
			`{"name":"a","value":"$A"}`, `{"verbs":`+list(`"get"`, `"list"`, `"watch"`, verb)+`}`, `{"verbs":["x"]}`, `{"name":"b"}`) + `}`
	}
	right := func() string { return body(`"patch"`, `["a","b"]`) }
	f := record(t, "$ client", right(), right(), right())
	wantPart(t, f.String(), "(unordered): |- rules rules[].verbs")
	for range 20 {
		wantVerdicts(t, f, func(script string) *Run { return play(t, script) }, map[string]bool{
			right(): true, body(`"delete"`, `["a","b"]`): false, body(`"patch","delete"`, `["a","b"]`): false,
			body(`"get"`, `["a","b"]`): false, body(`"patch"`, `["b","a"]`): false,
		})
	}
	same := right()
	if again := record(t, f.String(), same); again.String() != f.String() {
		t.Errorf("runs that agree by chance changed the file to\n%s", again)
	}
}

func TestWritesWithAWaitKeepTheirOrder(t *testing.T) {
	job := func(name string) string {
		return `POST pods 201 {"metadata":{"name":"` + name + `"}} {"metadata":{"name":"` + name + `"}}`
	}
	for between, passes := range map[string]bool{"; GET pods/%s; ": false, "; GET pods?watch=true&a=%.0s; ": false, "%.0s; ": true} {
		script := func(a, b string) string {
			return job(a) + fmt.Sprintf(between, a) + job(b) + fmt.Sprintf(between, b) + "print done"
		}
		f := record(t, "$ client", script("backup", "migrate"))
		wantVerdicts(t, f, func(script string) *Run { return play(t, script) }, map[string]bool{
			script("backup", "migrate"): true, script("migrate", "backup"): passes,
		})
	}
}

func TestOperatorsOfAssertions(t *testing.T) {
	const script = `PUT pods/a 200 {"x":1} {"n":3,"cpu":"500m","tag":"v12","map":{"k":"v"},"none":null,"text":"{present:true}"}`
	recorded := record(t, "$ client", script).String()
	for assertion, passes := range map[string]bool{
		"n: {atLeast: 3, atMost: 4}": true, "n: {atLeast: 4}": false, "cpu: {atMost: 1}": true, "cpu: {atMost: 0.4}": false,
		`tag: {matches: '^v\d{2}$'}`: true, "tag: {matches: ^1}": false, "tag: {atLeast: 0}": false, "gone: {atMost: 9}": false,
		"map: {present: true}": true, "map: {present: false}": false, "map: {matches: v}": false, "ma: {present: true}": false,
		"none: {present: false}": true, "gone: {present: false}": true, "gone: {present: true}": false,
		`text: "{present:true}"`: true, `tag: "{present: true}"`: false, "n: 3": true, `n: "3"`: false,
	} {
		text := recorded + indent + assertion + "\n"
		f := parse(t, text)
		wantVerdicts(t, f, func(script string) *Run { return play(t, script) }, map[string]bool{script: passes})
		if f.String() != text {
			t.Errorf("%s is written as\n%s", assertion, f)
		}
	}
	for _, invalid := range []string{"{atLeast: x}", "{atLeast: 2, atMost: 1}", "{matches: '('}", "{present: 1}", "{matches: a,b}"} {
		if _, err := Parse(recorded + indent + "n: " + invalid); err == nil {
			t.Errorf("%s was accepted", invalid)
		}
	}
}

func TestHelmsBookkeepingIsFolded(t *testing.T) {
	const helm = ` {"User-Agent":["Helm/4.2.0"]}`
	script := func(status, lookup string) string {
		return "GET pods/a 404 null null" + helm + "; GET pods/" + lookup + " 200 null null" + helm +
			`; POST secrets 201 {"type":"helm.sh/release.v1","metadata":{"name":"sh.helm.release.v1.shop.v1","labels":` +
			`{"owner":"helm","status":"` + status + `"}},"data":{"release":"$A"}} {}` + helm + `; PUT pods/a 200 {"x":1} {}` + helm
	}
	f := record(t, "$ client", script("deployed", "b"))
	wantPart(t, f.String(), "/secrets (helm-release): shop.v1 deployed < 201")
	wantPart(t, f.String(), "!404")
	wantVerdicts(t, f, func(script string) *Run { return play(t, script) }, map[string]bool{
		script("deployed", "b"): true, script("failed", "b"): false, script("deployed", "c"): false,
	})

	const list = "GET secrets/sh.helm.release.v1.shop.v1 404 null null" + helm
	wantPart(t, record(t, "$ client", list).String(), "sh.helm.release.v1.shop.v1")
	wantPart(t, record(t, "$ client", list+"; print none").String(), "!sh.helm.release.v1.shop.v1")
}

func TestReadableSecrets(t *testing.T) {
	script := strings.ReplaceAll(putSecrets("example-password", "user:$A"), "}}", "}} {}") + "; print example-password $A"
	runs := func(readable bool) (all []*Run) {
		for range 3 {
			all = append(all, play(t, script))
			if readable {
				all[len(all)-1].ShowSecrets()
			}
		}
		return all
	}
	f, err := parse(t, readableHeader+"\n$ client").Merge(runs(true), true)
	if err != nil {
		t.Fatal(err)
	}
	for _, part := range []string{"key: example-password", "user:<varies:1>", "| example-password <varies:1>", "!<secret"} {
		wantPart(t, f.String(), part)
	}
	f = parse(t, strings.Replace(f.String(), readableHeader+"\n", "", 1))
	if hidden := runs(false); !f.ShowsCredential(hidden[0]) {
		t.Error("without the line, an update would keep the file")
	} else if f, err = f.Merge(hidden, true); err != nil || strings.Contains(f.String(), "example-password") {
		t.Errorf("without the line, an update returned %v and\n%s", err, f)
	}
}

func TestANoticeAboutAJobIsNoOutput(t *testing.T) {
	f := record(t, "$ client", "print a; print bash: line 1: 26755 Terminated              kubectl proxy")
	wantVerdicts(t, f, func(script string) *Run { return play(t, script) }, map[string]bool{
		"print a": true, "print bash: line 1:    12 Killed                  a; print         13                       | b; print a": true,
		"print a; print bash: line 1: 12: command not found": false,
	})
}
