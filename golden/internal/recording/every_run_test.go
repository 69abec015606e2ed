package recording

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestEachAppendedCommandContinuesTheNumbersOfSecrets(t *testing.T) {
	f := parse(t, "")
	for i, value := range []string{"hunter2.first", "hunter2.second", "hunter2.third"} {
		run := session(t, "GET secrets/s < {stringData: {a: "+value+"}}")
		f.Append(run, []string{"client", value}, func(words []string) string { return strings.Join(words, " ") })
		f = parse(t, f.String())
		wantPart(t, f.String(), fmt.Sprintf("$ client <secret:%d>", i+1))
	}
}

// A trait that one run lacks must not be recorded, whichever run that is.
func TestTraitsHoldInEveryRun(t *testing.T) {
	for name, c := range map[string]struct{ usual, odd source }{
		"time format": {clockPlus(0, time.RFC3339), clockPlus(0, time.DateTime)},
		"certificate": {newCertificate(t, "a", "a", 365), newCertificate(t, "b", "a", 365)},
	} {
		for odd := range 3 {
			t.Run(fmt.Sprint(name, " differs in run ", odd+1), func(t *testing.T) {
				sources := []source{c.usual, c.usual, c.usual}
				sources[odd] = c.odd
				runs := func() []*Run {
					return each([]int{0, 1, 2}, func(n int) *Run { return sources[n].send(n, "pods") })
				}
				f, err := parse(t, "$ client").Merge(runs(), true)
				if err != nil {
					t.Fatal(err)
				}
				for i, run := range runs() {
					if report := f.Compare(run); len(report) > 0 {
						t.Errorf("run %d fails its own recording:\n%s\n%s", i+1, f, report.Text("f", false))
					}
				}
			})
		}
	}
}
