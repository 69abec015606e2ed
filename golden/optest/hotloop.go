package optest

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"time"

	"kuberow/api/traffic"
)

const pollGap = 400 * time.Millisecond // a write without effect that follows such a pause is a poll

// Nothing tells a counter from progress that will end, so the limit follows the time that the user allows for a run.
// Unlike that time, a number of changes does not stretch on a busy machine.
const (
	changesPerSecond = 5
	minChangeLimit   = 200
)

// changeLimit returns how often the operator may change one object while nobody else changes anything.
func changeLimit(timeout time.Duration) int {
	return max(minChangeLimit, int(timeout.Seconds()*changesPerSecond))
}

// versionOrTime matches what differs between two stored objects even though the operator has got no further.
var versionOrTime = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?|` +
	`"(generation|observedGeneration|resourceVersion|uid)":"?[\da-f-]+`)

// A loopDetector chooses the writes that count toward a hot loop, as docs/faults.md lists them: those since the last
// progress. Progress is a write that gives an object content that it has not had before.
type loopDetector struct {
	faulted  bool // a fault may make the operator retry
	contents map[content]bool
	streaks  map[string]*streak // by object
	changes  map[string]int     // by object, since anyone else last changed one
}

type content struct {
	object string
	hash   [sha256.Size]byte
}

// A streak is the operator's writes to one object since it last had a reason to write.
type streak struct {
	repeats map[string]*traffic.Repeats // by verb
	last    time.Time                   // real time
}

// A servedWrite is one of the operator's write requests.
type servedWrite struct {
	verb, object string
	changed      bool
	stored       []byte    // the object afterward, if the write changed it and it still exists
	at, runTime  time.Time // in real time, and by the run's clock
}

func newLoopDetector(faulted bool) loopDetector {
	return loopDetector{
		faulted: faulted, contents: map[content]bool{}, streaks: map[string]*streak{}, changes: map[string]int{},
	}
}

// restart forgets all repetitions, because the operator has a reason to write again.
func (d *loopDetector) restart() {
	clear(d.streaks)
	clear(d.changes)
}

// add records a write, and returns its repetitions.
func (d *loopDetector) add(w servedWrite) *traffic.Repeats {
	if w.changed {
		d.changes[w.object]++
		now := content{w.object, sha256.Sum256(versionOrTime.ReplaceAll(w.stored, nil))}
		if !d.contents[now] {
			d.contents[now] = true
			clear(d.streaks)
		}
	}
	s := d.streaks[w.object]
	// A write without effect has a reason if the operator polls, or if a fault made it retry.
	excused := s != nil && !w.changed && (w.at.Sub(s.last) > pollGap || d.faulted)
	if s == nil || excused {
		s = &streak{repeats: map[string]*traffic.Repeats{}}
		d.streaks[w.object] = s
	}
	if s.repeats[w.verb] == nil {
		s.repeats[w.verb] = &traffic.Repeats{}
	}
	s.repeats[w.verb].Add(w.runTime)
	s.last = w.at
	return s.repeats[w.verb]
}

func (w servedWrite) describeLoop() string {
	return fmt.Sprintf("%s: %d %s requests in a row, while nothing else changed: a hot loop",
		w.object, traffic.HotRepeats, w.verb)
}
