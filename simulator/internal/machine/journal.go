package machine

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/options"
)

// journalStamp starts each line of the journal.
const journalStamp = "Jan 02 15:04:05 "

func journalctl(p *kernel.Process) int {
	o := options.Parse(p, p.Args[1:],
		"u|unit= f|follow n|lines= S|since= e|pager-end r|reverse x|catalog b|boot l|full a|all no-pager")
	requireKubelet(p, slices.Concat(o.All("u"), o.Operands))
	lines := o.String("n", "+1")
	if o.Has("f") {
		lines = o.String("n", "10")
	}
	if o.Has("S") {
		since, ok := parseJournalTime(o.String("S", ""), p.Now().UTC())
		if !ok {
			return p.NotSimulated("journalctl --since %q (use a time such as '5 min ago')", o.String("S", ""))
		}
		text, err := p.ReadFile(journalFile)
		if err != nil {
			return p.Errorf("%s: %v", journalFile, err)
		}
		count := countSince(string(text), since, p.Now().UTC())
		if count == 0 && !o.Has("f") {
			p.Printf("-- No entries --\n")
		}
		lines = strconv.Itoa(min(count, o.Int("n", count)))
	}
	switch {
	case o.Has("f"):
		return p.Exec([]string{"tail", "-f", "-n", lines, journalFile})
	case o.Has("r"):
		return p.Exec([]string{"sh", "-c", `tail -n "$0" "$1" | tac`, lines, journalFile})
	}
	return p.Exec([]string{"tail", "-n", lines, journalFile})
}

// countSince returns how many of the journal's last lines are not older than since.
// A line has no year, so it gets the latest one that keeps it in the past.
func countSince(journal string, since, now time.Time) (count int) {
	for _, line := range slices.Backward(slices.Collect(strings.Lines(journal))) {
		at, err := time.Parse(journalStamp, line[:min(len(line), len(journalStamp))])
		at = at.AddDate(now.Year(), 0, 0)
		if at.After(now) {
			at = at.AddDate(-1, 0, 0)
		}
		if err == nil && at.Before(since.Truncate(time.Second)) {
			break
		}
		count++
	}
	return count
}

const day = 24 * time.Hour

var (
	timeSpan  = regexp.MustCompile(`^(\d{1,5}) *(s|sec|seconds?|m|min|minutes?|h|hr|hours?|d|days?)$`)
	timeUnits = map[byte]time.Duration{'s': time.Second, 'm': time.Minute, 'h': time.Hour, 'd': day}
)

// parseJournalTime reads the common forms of systemd.time(7). A node's time zone is UTC.
func parseJournalTime(text string, now time.Time) (time.Time, bool) {
	today := now.Truncate(day)
	switch text {
	case "now":
		return now, true
	case "today":
		return today, true
	case "yesterday":
		return today.Add(-day), true
	}
	span := timeSpan.FindStringSubmatch(strings.TrimSuffix(strings.TrimPrefix(text, "-"), " ago"))
	if span != nil && span[0] != text {
		count, _ := strconv.Atoi(span[1]) // the pattern allows only digits
		return now.Add(-time.Duration(count) * timeUnits[span[2][0]]), true
	}
	if !strings.Contains(text, "-") {
		text = today.Format(time.DateOnly) + " " + text
	}
	for _, layout := range []string{time.DateTime, "2006-01-02 15:04", time.DateOnly} {
		at, err := time.Parse(layout, text)
		if err == nil {
			return at, true
		}
	}
	return time.Time{}, false
}
