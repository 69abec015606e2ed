package varying

import (
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

func TestLearn(t *testing.T) {
	for want, samples := range map[Pattern][]string{
		`a <\varies>`:                    {"a <varies>", "a <varies>"},
		"1 passed in <varies>":           {"1 passed in 2.85s", "1 passed in 2.91s"},
		"db://app:<varies>@db/shop":      {"db://app:xa1b@db/shop", "db://app:xa2b@db/shop"},
		"a=<varies>\nb=1\nc=<varies>\n":  {"a=x\nb=1\nc=y\n", "a=z\nb=1\nc=w\n"},
		"until <varies> or later":        {"until Dec 30 10:47:08 2027 or later", "until Dec 30 10:47:09 2027 or later"},
		"<optional>":                     {"", "a"},
		"<varies>":                       {"2027-12-30T10:47:08Z", "2027-12-30T10:47:09Z"},
		"owner <varies> of the same pod": {"owner <uid of a> of the same pod", "owner <uid of b> of the same pod"},
	} {
		if got := Learn(samples); got != want {
			t.Errorf("Learn(%q) = %q, want %q", samples, got, want)
		}
	}
}

func TestPatternAcceptsNewValuesAndNothingElse(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	draw := func(n, from, to int) []byte {
		b := make([]byte, n)
		for i := range b {
			b[i] = byte(from + random.IntN(to-from))
		}
		return b
	}
	for name, generate := range map[string]func() string{
		"punctuation": func() string { return string(draw(20, ' ', '~')) },
		"base64":      func() string { return base64.StdEncoding.EncodeToString(draw(32, 0, 256)) },
		"uuid":        func() string { return fmt.Sprintf("%x-%x-%x", draw(4, 0, 256), draw(2, 0, 256), draw(6, 0, 256)) },
		"pem": func() string {
			return string(pem.EncodeToMemory(&pem.Block{Type: "KEY", Bytes: draw(190+random.IntN(5), 0, 256)}))
		},
	} {
		sample := func() string { return "user=app\nkey=" + generate() + "\nmode=fast\nsalt=" + generate() }
		for range 100 {
			p := Learn([]string{sample(), sample(), sample()})
			text := sample()
			if _, ok := p.Match(text); !ok {
				t.Fatalf("%s: %q rejects %q", name, p, text)
			}
			for _, bad := range []string{strings.Replace(text, "=fast", "=slow", 1), "user=app\nkey=\nmode=fast\nsalt=a"} {
				if _, ok := p.Match(bad); ok {
					t.Fatalf("%s: %q accepts %q", name, p, bad)
				}
			}
		}
	}
}

func TestPatternMatchesItsSamples(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 2))
	words := []string{"alpha", " ", "\n", "<varies>", `<\lines:1>`, "<", "1", ".", "b", ">"}
	for range 2000 {
		samples := make([]string, 1+random.IntN(3))
		for range random.IntN(30) {
			samples[random.IntN(len(samples))] += words[random.IntN(len(words))]
		}
		p := Learn(samples)
		for _, sample := range samples {
			if _, ok := p.Match(sample); !ok {
				t.Fatalf("%q, learned from %q, rejects %q", p, samples, sample)
			}
		}
	}
}

func TestNumbersKeepCopiesAndChanges(t *testing.T) {
	var n Numbering
	patterns := []Pattern{
		n.Learn([]string{"apple", "lemon"}), n.Learn([]string{"pw=apple", "pw=lemon"}),
		n.Learn([]string{"mango", "peach"}), n.Learn([]string{"10.25s", "10.31s"}),
	}
	if got := fmt.Sprint(patterns); got != "[<varies:1> pw=<varies:1> <varies:2> <varies>]" {
		t.Fatal(got)
	}
	for run, want := range map[string]bool{"a pw=a b b": true, "a pw=c b 1s": false, "a pw=a a 1s": false} {
		bindings := Bindings{}
		got := true
		for i, text := range strings.Fields(run) {
			values, ok := patterns[i].Match(text)
			got = got && ok && bindings.Bind(patterns[i], values, "here") == nil
		}
		if got != want {
			t.Errorf("%s: got %v", run, got)
		}
	}
}

func TestClockTellsReadingsFromConstants(t *testing.T) {
	now := time.Date(2031, 3, 4, 5, 6, 7, 123456789, time.UTC)
	clock := Clock{From: now.Add(-time.Second), To: now.Add(time.Second)}
	spellings := func(at time.Time) []string {
		all := []string{fmt.Sprint(at.Unix()), fmt.Sprint(at.UnixMilli())}
		all = append(all, at.Format(time.DateOnly), at.Format(time.TimeOnly), at.Format("2006, 1, 2, 15, 4, 5"))
		for _, at := range []time.Time{at, at.In(time.FixedZone("MSK", 10800)), at.In(time.FixedZone("-03", -10800))} {
			all = append(all, at.String())
			for _, layout := range []string{time.RFC3339Nano, time.ANSIC, time.UnixDate, time.RFC1123Z, "20060102-150405"} {
				all = append(all, at.Format(layout))
			}
		}
		return all
	}
	for _, text := range spellings(now) {
		if got := clock.Readings("at " + text + "."); len(got) != 1 || got[0].End-got[0].Start != len(text) {
			t.Errorf("%s: got %v", text, got)
		}
	}
	for _, text := range spellings(now.Add(72*time.Hour + time.Minute)) {
		if got := clock.Readings(text); got != nil {
			t.Errorf("the constant %s: got %v", text, got)
		}
	}
}

func TestARandomPortLeavesItsAddress(t *testing.T) {
	if got := Learn([]string{"at 10.0.0.7:41235", "at 10.0.0.7:38110"}); got != "at 10.0.0.7:<varies>" {
		t.Errorf("got %s", got)
	}
}
