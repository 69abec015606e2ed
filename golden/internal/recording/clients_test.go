package recording

import (
	"fmt"
	"strings"
	"testing"
)

// writeWith returns a statement for play. data is the inside of a JSON object.
func writeWith(method, client, name, data string) string {
	path := "configmaps/" + name
	if method == "POST" {
		path = "configmaps"
	}
	return fmt.Sprintf(`%s %s 201 {"metadata":{"name":%q},"data":{%s}} {} `, method, path, name, data) +
		fmt.Sprintf(`{"User-Agent":[%q],"Content-Type":["application/apply-patch+yaml"]}`, client)
}

func TestNewMethodShowsChangedFieldsFirst(t *testing.T) {
	install := func(method, changed string) string {
		script := "GET pods/" + method + "; print " + method
		for _, name := range []string{"a", "b", "c"} {
			data := fmt.Sprintf(`"key":"unchanged","wall":%t`, strings.Contains(changed, name))
			script += "; " + writeWith(method, "", name, data)
		}
		return script
	}
	methods := []string{"POST", "PUT", "PATCH"}
	for _, was := range methods {
		f := record(t, "$ client", install(was, ""))
		for _, now := range methods {
			for _, changed := range []string{"a", "c", "bc"} {
				report := f.Compare(play(t, install(now, changed))).Text("f", false)
				wantMatch(t, report, `^.*\n.*[/(]`+changed[:1]+`\b.*\n  - data.wall: false\n  \+ data.wall: true\n`)
				if strings.Contains(report, "unchanged") || strings.Count(report, "configmaps") > 7 {
					t.Errorf("%s to %s: the report is too long:\n%s", was, now, report)
				}
			}
			one := record(t, "$ client", writeWith(was, "", "a", ""))
			if passes := len(one.Compare(play(t, writeWith(now, "", "a", "")))) == 0; passes != (was == now) {
				t.Errorf("%s to %s: passes is %t", was, now, passes)
			}
		}
	}
}

func TestReportAfterANewMethod(t *testing.T) {
	const heading = "Other changes"
	for _, c := range []struct {
		name, was, now, part string
		times                int
	}{
		{"no changed field", "PUT pods/a", "PATCH pods/a", heading, 0},
		{"changed text", `PUT pods/a 200 "a"`, `PATCH pods/a 200 "b"`, "+ (body): b\n" + heading, 1},
		{"two other changes", "PUT pods/a 200 [1]", "PATCH pods/a 200 [2]; print a", heading, 1},
		{"write with its old method", "PUT pods/a; PUT pods/b 200 [1]", "PATCH pods/a; PUT pods/b 200 [2]",
			"pods/b", 1},
		{"field that an apply omits", writeWith("POST", "", "a", `"a":1`), writeWith("PATCH", "", "a", ""),
			"- data.a: 1", 1},
	} {
		report := record(t, "$ client", c.was).Compare(play(t, c.now)).Text("f", false)
		if strings.Count(report, c.part) != c.times {
			t.Errorf("%s: want %q %d times in:\n%s", c.name, c.part, c.times, report)
		}
	}
}

func TestPatchIsComparedOnlyWithItsFields(t *testing.T) {
	whole := writeWith("PUT", "", "a", `"key":"unchanged","wall":1`)
	const patch = `PATCH configmaps/a 201 {"data":{"wall":2}} {} {"Content-Type":["application/merge-patch+json"]}`
	for was, now := range map[string]string{whole: patch, patch: whole} {
		report := record(t, "$ client", was).Compare(play(t, now)).Text("f", false)
		wantMatch(t, report, `^.*\n.*\n  - data.wall: .\n  \+ data.wall: .\nOther changes`)
	}
	report := record(t, "$ client", whole).Compare(play(t, "DELETE configmaps/a")).Text("f", false)
	wantMatch(t, report, `DELETE .* was sent but not recorded`)
}

func TestChangedClientIsNamed(t *testing.T) {
	for _, c := range []struct{ was, now, method, want string }{
		{"Helm/4.2.0", "Helm/3.19.0", "POST", `^Recorded with Helm/4.2.0, but replayed with Helm/3.19.0\.`},
		{"", "Helm/3.19.0", "POST", `^Replayed with Helm/3.19.0\.`},
		{"", "Helm/3.19.0", "PATCH", `^$`},
		{"Helm/4.2.0", "Helm/4.2.0", "POST", `^$`},
		{"a/v0.0.0", "b/v0.0.0", "POST", `^$`},
		{"Helm/4.2.0", "", "POST", `^$`},
	} {
		f := record(t, "$ client", writeWith("PATCH", c.was, "a", ""))
		run := play(t, writeWith(c.method, c.now, "a", `"a":1`))
		wantMatch(t, f.ClientNotice(run, f.Compare(run)), c.want)
		if report := f.Compare(play(t, writeWith("PATCH", c.now, "a", ""))); len(report) > 0 {
			t.Errorf("the client's name changed the verdict:\n%s", report.Text("f", false))
		}
	}
}
