package wire

import (
	"cmp"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"
)

// observe plays a script to a Screen. Its steps are separated by "; ".
// Each is "METHOD URI [BODY] [=> STATUS [BODY]]" or "print LINE".
func observe(out io.Writer, script string) (s *Screen, output string) {
	s = NewScreen(out, []string{"client"})
	s.keep = true
	s.inFile = (&File{format: strictFormat}).style()
	message := func(body string) Message {
		header := http.Header{"Content-Type": {"application/json"}, "Kubectl-Session": {"1"}}
		return Message{Header: header, Body: []byte(body), Size: int64(len(body))}
	}
	for i, step := range strings.Split(script, "; ") {
		method, rest, _ := strings.Cut(step, " ")
		if method == "print" {
			output += rest + "\n"
			continue
		}
		request, response, _ := strings.Cut(rest, " => ")
		uri, sent, _ := strings.Cut(request, " ")
		status, received, _ := strings.Cut(cmp.Or(response, "200"), " ")
		at := time.UnixMilli(int64(100 * i))
		e := &Exchange{Method: method, URI: uri, Sent: message(sent), Answer: message(received), Began: at, Ended: at}
		e.Status, _ = strconv.Atoi(status)
		s.Began(e)
		s.Headed(e)
		s.Ended(e)
	}
	s.Summary()
	return s, output
}

func TestRecordAndCompare(t *testing.T) {
	const (
		post  = `POST /a {"x":1}`
		uid   = "00000000-0000-0000-0000-00000000000"
		watch = "GET /a?watch=true&timeout="
	)
	long := strings.Repeat("long", 60)
	const status = `; PUT /a/status {"x":1}`
	controller := func(writes string, count int) string { return watch + "1s" + strings.Repeat(writes, count) }
	progress := watch + "1s"
	for i := 60; i > 0; i-- {
		progress += `; PUT /a/status {"x":` + strconv.Itoa(i) + `}`
	}
	poll := strings.Repeat("; GET /b", 4) + status // twice a second
	get := func(id, version string) string {
		return `GET /a => 200 {"kind":"A","metadata":{"name":"a","uid":"` + uid + id +
			`","resourceVersion":"` + version + `"},"status":` + version + `}`
	}
	pod := func(method, suffix, id string) string {
		name := "web-5d8f7c9b6d-x2x4" + suffix
		return method + " /pods/" + name + ` => 200 {"kind":"Pod","metadata":{"generateName":"web-5d8f7c9b6d-",` +
			`"name":"` + name + `","uid":"` + uid + id + `"}}`
	}
	twoPods := pod("POST", "b", "1") + "; " + pod("POST", "c", "2") + "; "
	version := func(v string) string {
		return `GET /version => 200 {"major":"1","goVersion":"` + v + `"}; print "gitCommit": "x` + v + `"`
	}
	for name, c := range map[string]struct{ recorded, now, ignore, want string }{
		"unrecorded write":   {post, post + "; DELETE /b", "", "DELETE /b\n    was sent but not recorded"},
		"repeated write":     {post, post + "; " + post, "", "not recorded"},
		"missing repetition": {post + "; " + post, post, "", "not sent"},
		"rejected write":     {post, post + "; DELETE /b => 403", "", "not recorded"},
		"unrecorded read":    {post, "GET /b; " + post, "", ""},
		"access review":      {post, post + "; POST /apis/authorization.k8s.io/v1/subjectaccessreviews {}", "", ""},

		"added field":  {`PUT /a {"c":[{}]}`, `PUT /a {"c":[{"p":true}]}`, "", "c[0].p: recorded none, now true"},
		"added empty":  {post, `POST /a {"x":1,"z":""}`, "", `z: recorded none, now ""`},
		"added null":   {`PATCH /a {"x":1}`, `PATCH /a {"x":1,"z":null}`, "", "z: recorded none, now null"},
		"unset field":  {post, `POST /a {"x":1,"z":null}`, "", ""},
		"masked key":   {`PUT /a {"node-1":1}`, `PUT /a {"node-1":1,"node-2":1}`, "", "<node>"},
		"long value":   {`PUT /a {"x":"` + long + `1"}`, `PUT /a {"x":"` + long + `2"}`, "", "long2"},
		"long element": {`PUT /a ["` + long + `1",{"x":null}]`, `PUT /a ["` + long + `2",{"x":null}]`, "", "long2"},
		"indentation":  {`PUT /a {"x":"a:\n  b: 1"}`, `PUT /a {"x":"a:\nb: 1"}`, "", "x: recorded"},
		"arguments":    {"POST /exec?command=a&command=b", "POST /exec?command=b&command=a", "", "not recorded"},
		"duration":     {`PUT /a {"x":"30s"}`, `PUT /a {"x":"60s"}`, "", "recorded 30s, now 60s"},
		"order":        {post + "; DELETE /b", "DELETE /b; " + post, "", "now comes before"},

		"ignore request": {post + "; PUT /b/1", "DELETE /b/2; " + post, "request * /b/*", ""},
		"other request":  {post, post + "; PUT /web-db", "request PUT /web-<suffix:1>", "not recorded"},
		"ignore field":   {`PUT /a {"m":{}}`, `PUT /a {"m":{"a.io/b":{"c":1}}}`, "field m[a.io/b]", ""},
		"other field":    {post, `POST /a {"x":2,"xx":1}`, "field x", "xx: recorded none"},
		"other scope":    {post, `POST /a {"x":2}`, "field x in PUT /a", "recorded 1, now 2"},
		"ignore body":    {`GET /a => 200 {"x":1}`, `GET /a => 200 {"x":2}`, "response GET /a", ""},
		"but not status": {"GET /a", "GET /a => 500", "response GET /a", "recorded 200, now 500"},
		"ignore order":   {post + "; DELETE /b", "DELETE /b; " + post, "order", ""},

		"fewer polls":   {"GET /a => 404; " + get("1", "5") + "; " + get("1", "6"), get("2", "9"), "", ""},
		"more polls":    {get("2", "9"), "GET /a => 404; " + get("1", "5") + "; " + get("1", "6"), "", ""},
		"failed poll":   {"GET /a => 404; GET /a", "GET /a => 404; GET /a => 404", "", "recorded 200, now 404"},
		"earlier poll":  {post + "; GET /a", "GET /a; " + post + "; GET /a", "", ""},
		"conflict":      {`PUT /a {"x":1}`, `PUT /a {"x":0} => 409; GET /a; PUT /a {"x":1}`, "", ""},
		"retry":         {post + " => 503; " + post, post, "", ""},
		"watch timeout": {watch + "5m1s", watch + "7m3s", "", ""},
		"no watch":      {"GET /a; " + watch + "5m1s", "GET /a", "", ""},
		"build":         {version("go1.26.0"), version("go1.27rc1"), "", ""},
		"deletion wait": {"DELETE /a; GET /a => 404", "DELETE /a; GET /a; " + watch + "1s", "", ""},
		"generated names": {
			twoPods + pod("GET", "b", "1") + "; " + pod("GET", "c", "2"),
			twoPods + pod("GET", "c", "2") + "; " + pod("GET", "b", "1"),
			"", "",
		},
		"status retries":  {controller(status, 1), controller(status, 49), "", ""},
		"status progress": {controller(status, 1), progress, "", ""},
		"status polling":  {controller(status, 1), controller(poll, 60), "", ""},
		"hot loop":        {controller(status, 1), controller(status, 60), "", "59 times within 20s"},
		"same hot loop":   {controller(status, 60), controller(status, 60), "", ""},
		"slower loop":     {controller(status, 60), controller(poll, 60), "", ""},
		"watch version": {
			get("1", "5") + "; " + watch + "1s&resourceVersion=6",
			get("1", "5") + "; " + watch + "1s&resourceVersion=5", "", "",
		},
		"actual value": {
			get("1", "5") + `; PUT /b {"owner":"` + uid + `1"}`,
			get("1", "5") + `; PUT /b {"owner":"` + uid + `2"}`, "", "recorded <uid:1>, now " + uid + "2",
		},
		"escape codes": {
			`PUT /%1b?` + long + ` {"x":"\u001b[1m"}; print ` + "\x1b[1m\x00",
			`PUT /%1b?` + long + ` {"metadata":{"resourceVersion":"\u001b[2J"}} => 409`, "", `now \x1b[2J`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			var text, shown, report strings.Builder
			text.WriteString("$ client\n")
			if c.ignore != "" {
				text.WriteString("ignore " + c.ignore + "\n")
			}
			s, output := observe(&shown, c.recorded)
			r := s.recording(nil, output, 0, false)
			NewNames("").name(s.inFile, r)
			r.write(&text)
			d, err := parseDocument("r.txt", []byte(text.String()))
			if err != nil {
				t.Fatal(err)
			}
			step := d.file.Steps[0]
			result := newComparison()
			m := matcher{strict: true, ignore: step.ignore}
			s, output = observe(&shown, c.now)
			result.hold(m, step.Recordings[anyVersion], 1, s.run(result.values, m, output, 0))
			result.print("r.txt", &report)
			if (len(result.differences) == 0) != (c.want == "") || !strings.Contains(report.String(), c.want) {
				t.Errorf("want %q, got\n%s\nfrom\n%s", c.want, &report, &text)
			}
			if all := text.String() + shown.String() + report.String(); strings.Contains(all, "\x1b") {
				t.Errorf("unescaped control character in %q", all)
			}
		})
	}
}
