package wire

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"kuberow/api/traffic"
)

// A controller reads from a cache that lags behind the server. Which intermediate states it reports, and which of its
// writes are rejected as stale, therefore depends on timing. A recording keeps what it converged to. A controller
// that never converges is reported as a hot loop.

// backgroundLine marks a request of a background command in a recording.
const backgroundLine = "in the background"

func (s *spoken) inBackground() bool { return slices.Contains(s.entry.Text, indent+backgroundLine) }
func (s *spoken) isStatus() bool     { return s.isWrite() && strings.HasSuffix(s.path(), "/status") }
func (s *spoken) succeeded() bool    { return strings.HasPrefix(s.fields[statusKey], "2") }
func (s *spoken) stale() bool        { return s.fields[statusKey] == "409" || s.fields[statusKey] == "404" }

// content identifies a request regardless of times, versions and other placeholders.
func (s *spoken) content() string { return name().ReplaceAllString(s.requestText(), "<$1>") }

// isControllerWatch reports whether a request that was sent is a watch by a client other than kubectl.
func (s *spoken) isControllerWatch() bool {
	header := s.fact.Sent.Header
	return s.isWatch() && header.Get("Kubectl-Command") == "" && !strings.HasPrefix(header.Get("User-Agent"), "kubectl")
}

// hotLoop returns the write that is in the tightest hot loop, or nil, and how often it was repeated in that loop's
// window. Only successful writes with the same content are repetitions.
func hotLoop(requests []*spoken) (write *spoken, count int) {
	byContent := map[string]*traffic.Repeats{}
	for _, s := range requests {
		if !s.isWrite() || !s.succeeded() {
			continue
		}
		content := s.content()
		if byContent[content] == nil {
			byContent[content] = &traffic.Repeats{}
		}
		repeats := byContent[content]
		repeats.Add(s.began())
		if repeats.Hot() && repeats.Count() > count {
			write = s
			count = repeats.Count()
		}
	}
	return write, count
}

func hasHotLoop(requests []*spoken) bool {
	write, _ := hotLoop(requests)
	return write != nil
}

// began returns when a request was sent. A recording has no times, so its requests count as simultaneous.
func (s *spoken) began() time.Time {
	if s.fact == nil {
		return time.Time{}
	}
	return s.fact.Began
}

func describeLoop(count int) string {
	return fmt.Sprintf("was sent %d times within %s with the same content, apart from times and versions: a hot loop",
		count, traffic.HotWindow)
}

// markIntermediate supersedes the timing-dependent writes of a controller that runs as a step's own command: a status
// that it replaced later, and a stale attempt at a write that also succeeded. In a hot loop, every write counts,
// so callers skip it.
func markIntermediate(requests []*spoken) {
	last := map[string]*spoken{}
	for _, s := range requests {
		if s.isWrite() && s.succeeded() {
			last[s.about()] = s
		}
	}
	for _, s := range requests {
		final := last[s.about()]
		if final == nil || s == final || s.inBackground() {
			continue
		}
		if s.stale() || s.isStatus() && s.succeeded() {
			s.superseded = true
		}
	}
}

// finalWrites returns the background writes that a recording keeps: each creation, and the last write of each other
// method and path. It omits a status that is the same as in an earlier step, whose changes in between may be missed.
func (p *Replay) finalWrites(requests []*spoken) (kept []*spoken) {
	replaced := map[string]bool{}
	for _, s := range slices.Backward(requests) {
		if !s.inBackground() || s.stale() {
			continue
		}
		key := s.about()
		created := s.method == http.MethodPost && s.succeeded()
		if s.method == http.MethodPost {
			key = s.content()
		}
		final := created || !replaced[key]
		if final && !p.repeatsStatus(s) {
			kept = append(kept, s)
		}
		replaced[key] = true
	}
	slices.Reverse(kept)
	return kept
}

// repeatsStatus reports whether s writes the same status as an earlier step did.
func (p *Replay) repeatsStatus(s *spoken) bool {
	return s.isStatus() && p.statuses[statusOwner(s)] == s.content()
}

func statusOwner(s *spoken) string { return s.fact.path() + text(s.fact.answered, "metadata", "uid") }

const (
	pollInterval = 250 * time.Millisecond
	quietReplay  = time.Second      // without a write, once the writes are as recorded
	quietUpdate  = 3 * time.Second  // likewise for --update, which cannot know what to expect
	quietGiveUp  = 10 * time.Second // without a write, while they are not as recorded
	loopTime     = 10 * time.Second // of writing, between checks for a hot loop
)

// awaitJobs waits until the background commands have finished reacting to a step, and adds their writes to its screen.
func (p *Replay) awaitJobs(ctx context.Context, screen *Screen, m matcher, recorded *Recording) error {
	var want []*spoken
	for _, e := range recorded.Requests {
		if r := parseEntry(e, m.strict); r.inBackground() && !m.ignore.request(r) {
			want = append(want, r)
		}
	}
	quiet := quietReplay
	if p.Update {
		quiet = quietUpdate
	}
	sent := func() []*spoken { return screen.run(NewNames(""), m, "", 0).requests }
	for began, idle := time.Now(), time.Duration(0); ; {
		active, err := p.pollJobs(ctx, screen, m.ignore)
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return errStillBusy(sent())
		}
		if err != nil {
			return err
		}
		idle += pollInterval
		if active {
			idle = 0
		}
		if active && time.Since(began) > loopTime {
			background := slices.DeleteFunc(sent(), func(s *spoken) bool { return !s.inBackground() })
			if write, count := hotLoop(background); write != nil {
				return fmt.Errorf("%s %s", write.about(), describeLoop(count))
			}
			began = time.Now()
		}
		if idle < quiet {
			continue
		}
		final := p.finalWrites(sent())
		firstRecording := p.Update && len(want) == 0
		if idle >= quietGiveUp || firstRecording || sameWrites(m, want, final) {
			p.keepWrites(screen, final)
			return nil
		}
	}
}

// errStillBusy explains a timeout by the write that the background commands sent most often. Such a loop is too slow
// for a hot loop, or its content changes.
func errStillBusy(requests []*spoken) error {
	counts := map[string]int{}
	var busiest string
	for _, s := range requests {
		if !s.inBackground() || !s.isWrite() {
			continue
		}
		counts[s.about()]++
		if counts[s.about()] > counts[busiest] {
			busiest = s.about()
		}
	}
	if busiest == "" {
		return fmt.Errorf("they did not become idle within %s", patienceOfStep)
	}
	return fmt.Errorf("they did not stop writing within %s: %s was sent %d times",
		patienceOfStep, busiest, counts[busiest])
}

// pollJobs waits for one interval, and reports whether a background command was active in it.
func (p *Replay) pollJobs(ctx context.Context, screen *Screen, ignore ignoreRules) (active bool, err error) {
	select {
	case <-ctx.Done():
		return false, ctx.Err()
	case <-time.After(pollInterval):
	}
	if err := p.settle(ctx); err != nil {
		return false, err
	}
	for _, j := range p.jobs {
		writes, busy := j.take(&p.masks)
		starting, err := j.state(&p.masks)
		if err != nil {
			return false, err
		}
		active = active || busy || starting
		for _, e := range writes {
			if !ignore.match("request", e.Method+" "+readable(e.path()), "") {
				active = true
				screen.add(e)
			}
		}
	}
	return active, nil
}

// add takes an exchange that has already ended.
func (s *Screen) add(e *Exchange) {
	s.Began(e)
	s.Headed(e)
	s.Ended(e)
}

func sameWrites(m matcher, recorded, sent []*spoken) bool {
	for i, j := range pair(m, recorded, sent).pairs {
		if j < 0 || len(m.mismatches(recorded[i], sent[j], nil)) > 0 {
			return false
		}
	}
	return len(recorded) == len(sent)
}

// keepWrites removes the other background writes from a screen whose proxy is closed.
func (p *Replay) keepWrites(screen *Screen, final []*spoken) {
	kept := map[*fact]bool{}
	for _, s := range final {
		kept[s.fact] = true
		if s.isStatus() {
			p.statuses[statusOwner(s)] = s.content()
		}
	}
	screen.facts = slices.DeleteFunc(screen.facts, func(f *fact) bool { return f.background && !kept[f] })
}
