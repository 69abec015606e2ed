package importgaps

import (
	"strings"
	"testing"
	"time"
)

func TestLacks(t *testing.T) {
	r := &Record{Imported: true, Entries: []Entry{
		{Resource: "pods", State: Read, Namespaces: []string{All}},
		{Resource: "secrets", State: Forbidden, Namespaces: []string{All}},
		{Resource: "secrets", State: Read, Namespaces: []string{"shop"}},
		{Resource: "secrets", State: Incomplete, Namespaces: []string{"cut"}},
	}}
	for _, c := range []struct{ resource, namespace, want string }{
		{"pods", "any", ""},
		{"secrets", "shop", ""},
		{"secrets", "cut", "secrets in namespace cut (not known to be complete)"},
		{"secrets", "other", "secrets in namespace other (forbidden)"},
		{"secrets", All, "secrets outside namespace shop (forbidden)"},
		{"jobs.batch", "shop", "jobs (no list in the input)"},
	} {
		if got := strings.TrimPrefix(r.Lacks(c.resource, c.namespace), "the import may lack "); got != c.want {
			t.Errorf("%s in %s: got %q, want %q", c.resource, c.namespace, got, c.want)
		}
	}
	if got := new(Record).Lacks("pods", All); got != "" {
		t.Errorf("an ordinary cluster: %s", got)
	}
}

func TestGapNotices(t *testing.T) {
	second := func(n int64) time.Time { return time.Unix(n, 0) }
	r := &Record{Imported: true, Gaps: []Gap{
		{Resource: "pods", From: second(10), To: second(20)},
		{Resource: "secrets", Namespace: "shop", From: second(15), To: second(25), Lost: true},
		{Resource: All, From: second(40), Lost: true},
	}}
	for _, c := range []struct {
		at                        int64
		resource, namespace, want string
	}{
		{9, "", "", ""},
		{12, "", "", "did not watch pods from 10 to 20; changes in that time were recorded late"},
		{12, "secrets", "", ""},
		{17, "", "", "did not watch pods, secrets from 10 to 25; changes in that time may be missing or recorded late"},
		{22, "secrets", "other", ""},
		{25, "", "", ""},
		{50, "nodes", "", "has a gap since 40; changes in that time may be missing or recorded late"},
	} {
		notices := r.GapNotices(Period{second(c.at), second(c.at), c.resource, c.namespace})
		shorten := strings.NewReplacer("the recording ", "", "1970-01-01T00:00:", "", "Z", "")
		if got := shorten.Replace(strings.Join(notices, "|")); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
