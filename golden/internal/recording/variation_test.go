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

// A template that appends "Z" to the local time is off by the zone's offset, which differs between machines.
func TestPeriodsInAnotherTimeZone(t *testing.T) {
	defer func(zone *time.Location) { time.Local = zone }(time.Local)
	time.Local = time.FixedZone("Tokyo", 9*60*60)
	in := func(hours int) source { return clockPlus(time.Duration(hours)*time.Hour, time.RFC3339) }
	for hours, want := range map[int]string{0: "!from now", 9: "!from now", 24: "24 hours from now"} {
		s := in(hours)
		wantPart(t, merge(t, "$ client", s.send(0, "pods"), s.send(1, "pods"), s.send(2, "pods")).String(), want)
	}
	f := merge(t, "$ client", in(24).send(0, "pods"), in(24).send(1, "pods"), in(24).send(2, "pods"))
	for hours, want := range map[int]bool{24: true, 24 + 9: true, 24 - 9: false} {
		if passes := len(f.Compare(in(hours).send(3, "pods"))) == 0; passes != want {
			t.Errorf("%d hours from now passes: %t, want %t", hours, passes, want)
		}
	}
}

func TestTimesThatOnlyLookLikeAPeriod(t *testing.T) {
	longRun := func(n int) *Run {
		run := clockPlus(time.Minute, time.RFC3339).send(n, "pods")
		run.current().ended = run.began.Add(20 * time.Minute)
		return run
	}
	copiedFromAStatus := func(n int) *Run {
		expiry := clockPlus(48*time.Hour, time.RFC3339)
		run := expiry.send(n, "pods")
		before := run.current().exchanges[0].Began.Add(-time.Second)
		run.Observe(Exchange{Ended: before, Answered: object{"status": expiry(run.began)}}, false)
		return run
	}
	for _, run := range []func(int) *Run{longRun, copiedFromAStatus} {
		wantPart(t, merge(t, "$ client", run(0), run(1), run(2)).String(), "!from now")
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
	for _, c := range []struct{ file, body, want string }{
		{putFile("a: <varies:1>", trait), "{a: $A}", "!characters"},
		{putFile("a: <varies:1>"), "{a: $A}", "characters"},
		{putFile("a: old <varies:1>", trait), "{a: $A}", "characters"},
		{putFile("a: <varies:1>", trait), "{a: new=$A}", "characters"},
		{putFile("stringData: {a: <varies:1>}", trait), "{kind: Secret, stringData: {a: $A@db}}", "characters"},
		{flatHeader + putFile("a: <varies:1>", strings.TrimPrefix(trait, "# ")), "{a: $A}", "!characters"},
	} {
		run := func(random string) *Run { return session(t, "PUT /a > "+strings.ReplaceAll(c.body, "$A", random)) }
		wantPart(t, merge(t, c.file, run("kq3v9zt7w2mx"), run("b8n4hc6rj5df"), run("p7g2ys5ld9ue")).String(), c.want)
	}
}

func TestOrderOfSecretsDoesNotChangeTheMasks(t *testing.T) {
	const (
		a      = "PUT secrets/a > {stringData: {a: xyz}}; "
		b      = "PUT secrets/b > {stringData: {b: xyz}}; "
		output = "print a=xyz b=xyz"
	)
	wantVerdict(t, updated(t, "$ client", a+b+output), b+a+output, true)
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
