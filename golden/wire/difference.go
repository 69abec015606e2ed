package wire

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/ripple"
)

// Difference is one line of a file and one field.
type Difference struct {
	Line  int
	About string // POST /api/v1/namespaces/default/services
	What  string // spec.ports[0].port: recorded 80, now 8080
}

// run is what a command did this time, with the names of this run.
type run struct {
	requests []*spoken // in the order in which they began
	output   []string
	exit     int

	controller bool // see matcher
}

func (s *Screen) run(n *Names, m matcher, output string, exit int) *run {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := &run{exit: exit}
	for _, f := range s.facts {
		n.Learn(strings.Join(f.entry.Text, "\n"))
	}
	for _, f := range s.facts {
		sent := spokenOf(f, n, s.inFile, m.strict)
		now.controller = now.controller || sent.isControllerWatch()
		if canceled := f.Status == 0 && f.Err == nil && !sent.isWrite(); !canceled && !m.ignore.request(sent) {
			now.requests = append(now.requests, sent)
		}
	}
	markSuperseded(now.requests)
	if now.controller && !hasHotLoop(now.requests) {
		markIntermediate(now.requests)
	}
	now.output = escapeOutput(n.lines(s.printed(output)))
	return now
}

// comparison collects what differs, over all commands of a file.
type comparison struct {
	differences []Difference
	names       binding
	values      *Names      // of this run
	total, same int         // requests
	told        [][2]string // values that are different now: what merely follows from one is not told
}

func newComparison() *comparison {
	return &comparison{names: binding{now: map[string]string{}}, values: NewNames("")}
}

// hold compares a recording with a run.
func (c *comparison) hold(m matcher, recorded *Recording, command int, now *run) {
	c.names.next()
	before := len(c.differences)
	c.compareRequests(m, recorded, command, now)
	if len(c.differences) == before { // else what it printed follows from it
		c.compareOutput(m, recorded, command, now)
	}
}

func (c *comparison) compareRequests(m matcher, recorded *Recording, command int, now *run) {
	first := len(c.differences)
	var entries []*spoken
	for _, e := range recorded.Requests {
		if r := parseEntry(e, m.strict); !m.ignore.request(r) && (r.isWrite() || r.fields[statusKey] != noStatus) {
			entries = append(entries, r)
		}
	}
	markSuperseded(entries)
	m.controller = now.controller
	// A recording has no times, so only this run can show that its repeated writes are fast enough for a hot loop.
	if m.controller && (!hasHotLoop(entries) || !hasHotLoop(now.requests)) {
		markIntermediate(entries)
	}
	p := pair(m, entries, now.requests)
	stable := withoutDeletionWaits(now.requests) // format 1 recorded those reads, whose results depend on timing
	for i, r := range entries {
		c.total++
		what, follows := "", false
		if p.pairs[i] >= 0 {
			if what = p.outOfOrder(i); what == "" && slices.Contains(stable, p.sent[p.pairs[i]]) {
				what, follows = c.differs(m, r, p.sent[p.pairs[i]])
			}
		} else if !p.optional(r) {
			what = "was recorded but not sent."
		}
		if what == "" {
			c.same++
		} else if !follows {
			c.differences = append(c.differences, Difference{r.entry.Line, r.about(), what})
		}
	}
	if !m.strict {
		return
	}
	unrecorded := p.unrecordedWrites()
	if write, count := hotLoop(unrecorded); write != nil && m.controller {
		loop := Difference{command, write.about(), describeLoop(count) + "."}
		c.differences = slices.Insert(c.differences, first, loop)
	}
	for _, s := range unrecorded {
		c.total++
		what := fmt.Sprintf("was sent but not recorded.\nTo allow it, add below line %d: ignore request %s", command, s.about())
		c.differences = append(c.differences, Difference{command, s.method + " " + strings.TrimSuffix(s.uri, "?="), what})
	}
}

func (c *comparison) compareOutput(m matcher, recorded *Recording, command int, now *run) {
	want, got := escapeOutput(recorded.Output), now.output
	if slices.ContainsFunc(now.requests, (*spoken).isVersion) {
		want, got = maskBuildInfo(want), maskBuildInfo(got)
	}
	at := 0
	for i, was := range want {
		if m.ignore.output(was) {
			continue
		}
		found := slices.IndexFunc(got[at:], func(line string) bool { return c.sameNow(was, line) })
		if found < 0 {
			c.differences = append(c.differences, Difference{recorded.Line + i, "the command's output", fmt.Sprintf("recorded %q, now %s", was, lineAt(got, at))})
			return
		}
		at += found + 1
	}
	if recorded.Exit != now.exit {
		c.differences = append(c.differences, Difference{command, "the command", fmt.Sprintf("exit status: recorded %d, now %d", recorded.Exit, now.exit)})
	}
}

// escapeOutput keeps a recording plain text, whatever the command printed.
func escapeOutput(lines []string) (escaped []string) {
	for _, line := range lines {
		escaped = append(escaped, screen.Escape(strings.TrimRight(line, "\r")))
	}
	return escaped
}

func lineAt(lines []string, i int) string {
	if i < len(lines) {
		return fmt.Sprintf("%q", lines[i])
	}
	return "nothing"
}

// sameNow says whether a text is as recorded, but for values whose change was told.
func (c *comparison) sameNow(recorded, now string) bool {
	if same(recorded, now, nil) {
		return true
	}
	for _, changed := range c.told { // whose first is never empty
		recorded = strings.ReplaceAll(recorded, changed[0], changed[1])
	}
	return same(recorded, now, nil)
}

var index = lazyregexp.New(`\.(\d+)(\.|$)`)

// differs names the first field that is not as recorded, "" when all are. follows: it is so because of another one, which was told.
func (c *comparison) differs(m matcher, r, a *spoken) (what string, follows bool) {
	names := &c.names
	if !r.isWrite() && name().MatchString(r.path()) { // pairing cannot tell reads of generated names apart
		names = nil
	}
	for _, path := range m.mismatches(r, a, names) {
		was, now := r.fields[path], a.value(path)
		if c.sameNow(was, now) && !same(was, now, nil) {
			what, follows = path, true
			continue
		}
		note := ""
		if was != "" && same(was, now, nil) {
			now, note = c.values.reveal(now), " (a mask must stand for one value throughout)"
		}
		half, _, isLine := strings.Cut(path, `"`)
		if !isLine && was != "" && now != "" {
			c.told = append(c.told, [2]string{was, now})
		}
		was, now = excerpts(cmp.Or(was, r.empty(path)), cmp.Or(now, a.empty(path)))
		if isLine {
			return fmt.Sprintf("%srecorded %q, now %q%s", strings.Replace(half, "'s ", ": ", 1), was, now, note), false
		}
		return screen.Plain(fmt.Sprintf("%s: recorded %s, now %s%s", index().ReplaceAllString(path, "[$1]$2"), was, now, note)), false
	}
	return what, follows
}

// empty describes a field that has no text.
func (s *spoken) empty(path string) string {
	if _, set := s.fields[path]; set {
		return `""`
	}
	return "none"
}

// excerpts shortens two long values to the part around their first difference.
func excerpts(was, now string) (string, string) {
	const width, context = 160, 20
	a, b, common := []rune(was), []rune(now), 0
	for common < min(len(a), len(b)) && a[common] == b[common] {
		common++
	}
	if max(len(a), len(b)) > width && common > context {
		was, now = "…"+string(a[common-context:]), "…"+string(b[common-context:])
	}
	return screen.Cut(was, width), screen.Cut(now, width)
}

// fewDifferences are printed: the first ones cause the others.
const fewDifferences = 3

// print tells what differs, in less than ten lines.
func (c *comparison) print(file string, out io.Writer) {
	for _, d := range c.differences[:min(fewDifferences, len(c.differences))] {
		fmt.Fprintf(out, "%s:%d: %s\n    %s\n", screen.Plain(file), d.Line, screen.Plain(d.About), strings.ReplaceAll(screen.Escape(abridge(d.What)), "\n", "\n    "))
	}
	more := ""
	if n := len(c.differences) - fewDifferences; n > 0 {
		more = ripple.Count(n, "more difference") + ". "
	}
	fmt.Fprintf(out, "%s%d of %d requests are as recorded. If the new ones are right, add --update.\n", more, c.same, c.total)
}
