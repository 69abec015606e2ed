package recording

import (
	"crypto/rand"
	"strings"
	"testing"
	"time"
)

func TestOnlyARoundOffsetFromNowIsAPeriod(t *testing.T) {
	for offset, want := range map[time.Duration]string{
		48 * time.Hour:               "about 48 hours from now",
		48*time.Hour + time.Second:   "about 48 hours from now", // read as the run ended
		48*time.Hour + 2*time.Minute: "!from now",
		48*time.Hour - 2*time.Minute: "!from now",
		0:                            "!from now",
	} {
		expiry := clockPlus(offset, time.RFC3339)
		f := merge(t, "$ client", expiry.send(0, "pods"), expiry.send(1, "pods"), expiry.send(2, "pods"))
		wantPart(t, f.String(), want)
	}
}

func TestEachTraitIsRecordedOnce(t *testing.T) {
	secret := func(value string) string { return "PUT secrets/s > {stringData: {k: '" + value + "'}}; " }
	for _, c := range []struct {
		script, trait string
		want          int
	}{
		{"PUT a > [$A, $A]", "characters", 1},
		{secret("hunter2") + "PUT a > [hunter2]", "# ~", 0},
		{secret("hunter/2") + "PUT a > [hunter/2]", "# ~", 1},
		{secret("hunter/2") + "PUT a > [hunter%2F2]", "# ~", 1},
		{secret("hunter/2") + "PUT a > [hunter%2f2 hunter%2f2]", "# ~", 1},
	} {
		run := func() *Run { return session(t, strings.ReplaceAll(c.script, "$A", rand.Text())) }
		if text := merge(t, "$ client", run(), run(), run()).String(); strings.Count(text, c.trait) != c.want {
			t.Errorf("want %q %d times in:\n%s", c.trait, c.want, text)
		}
	}
}

func TestUpdateKeepsEditedTraitsOfAnUnchangedValue(t *testing.T) {
	const trait = "# ~ <varies:1> is printable, without spaces"
	for file, want := range map[string]string{
		putFile("a: <varies:1>", trait):     "!characters",
		putFile("a: <varies:1>"):            "characters",
		putFile("a: old <varies:1>", trait): "characters",
	} {
		run := func() *Run { return session(t, "PUT /a > {a: "+rand.Text()+"}") }
		wantPart(t, merge(t, file, run(), run(), run()).String(), want)
	}
}

func TestResponsesThatOutliveTheirRead(t *testing.T) {
	f := parse(t, putHead+okStatus+"    a: b\n")
	run := NewRun(time.Now())
	run.Begin()
	run.DropReads(f.Steps[0])
	run.Observe(Exchange{Method: "PUT", Path: "/a", Status: 200, Answered: object{"a": "b"}}, true)
	run.Observe(Exchange{Method: "GET", Path: "/b", Status: 403, Answered: object{"message": "denied"}}, true)
	run.Observe(Exchange{Method: "GET", Path: "/api/v1/secrets", Status: 200}, true)
	run.Observe(Exchange{Method: "PUT", Path: "/setup", Status: 200}, false)
	run.End("hunter2", 0)
	for _, want := range []string{"OK a: b", "(error): denied", "!hunter2", "!/setup"} {
		wantPart(t, merge(t, f.String(), run).String(), want)
	}
}

func TestSecretIsMaskedUntilALaterCommandPublishesIt(t *testing.T) {
	run := session(t, "PUT secrets/s > {stringData: {k: hunter2}}; print hunter2 10.0.0.1")
	run.Begin()
	later := time.Now().Add(time.Hour)
	run.Observe(Exchange{Method: "GET", Path: "/hunter2", Status: 200, Began: later, Ended: later,
		Answered: object{"kind": "Pod", "ip": "10.0.0.1"}}, true)
	run.End("", 0)
	wantMatch(t, merge(t, "$ first\n$ second", run).String(), `\| <secret \w+> 10\.0\.0\.1\n`)
}
