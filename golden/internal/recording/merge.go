package recording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
)

// Merge returns the file with new results: what the runs, which must be complete, agree on. It keeps what the user
// wrote, and fails if an assertion no longer holds. Unless hashes is set, the secrets outside the commands' input are
// only numbered.
func (f *File) Merge(runs []*Run, hashes bool) (*File, error) {
	merged := *f
	merged.clients = runs[0].clients(nil)
	merged.salt = f.saltForUpdate()
	merged.comparesRequests = false
	var results [][]*result
	for _, run := range runs {
		results = append(results, run.results(&merged))
	}
	recorded := f.compare(results[0]).recorded
	for got, was := range recorded {
		keepWhole(was, got)
	}
	m := &merger{recorded: recorded, unordered: map[string][]string{}}
	if !hashes {
		m.withheld = &withheld{kept: runs[0].keptHashes(merged.salt)}
	}
	for n := range results[0] { // a later command may show that a list is unordered
		for _, r := range pairRuns(each(results, func(run []*result) *result { return run[n] })) {
			m.sortUnordered(r)
		}
	}
	merged.Steps = nil
	n := 0
	for _, old := range f.Steps {
		step := *old
		merged.Steps = append(merged.Steps, &step)
		if step.Setup {
			continue
		}
		samples := each(results, func(run []*result) *result { return run[n] })
		n++
		if exits := each(samples, func(r *result) int { return r.exit }); !varying.Agree(exits) {
			return nil, fmt.Errorf("line %d: the exit status of %q differs between runs: %v", old.Line, old.Title(), exits)
		}
		step.result = m.result(samples)
		if err := step.keepEdits(old, recorded); err != nil {
			return nil, err
		}
	}
	merged.keepNumbers(f)
	merged.RecordFindings(runs)
	return merged.reparse()
}

// Renumber takes the line numbers of the commands and their output from the same file, as it was written.
func (f *File) Renumber(written *File) {
	for i, s := range f.Steps {
		s.Line = written.Steps[i].Line
		for j := range min(len(s.output), len(written.Steps[i].output)) {
			s.output[j].number = written.Steps[i].output[j].number
		}
	}
}

// reparse returns the file with the line numbers of its text. It keeps the shared rules and the samples of the output.
func (f *File) reparse() (*File, error) {
	parsed, err := Parse(f.String())
	if err != nil {
		return nil, err
	}
	parsed.rules = f.rules
	for i, s := range parsed.Steps[:min(len(parsed.Steps), len(f.Steps))] {
		s.rules = f.Steps[i].rules
		for j := range min(len(s.output), len(f.Steps[i].output)) {
			s.output[j].samples = f.Steps[i].output[j].samples
		}
	}
	return parsed, nil
}

func each[T, R any](items []T, get func(T) R) []R {
	all := make([]R, len(items))
	for i, item := range items {
		all[i] = get(item)
	}
	return all
}

type merger struct {
	numbering varying.Numbering
	withheld  *withheld // nil if hashes may be stored
	shaped    []string  // the numbered holes whose shapes are recorded
	limited   []string  // likewise for their limits
	timed     []string  // see repeatsFormat

	unordered map[string][]string // by object

	recorded map[*request]*request // by the request of the first run
}

func (m *merger) result(runs []*result) result {
	merged := result{exit: runs[0].exit}
	requests := arrange(pairRuns(runs))
	// Helm's routine reads stay if they are all that the command can be checked by.
	if rest := slices.DeleteFunc(slices.Clone(requests), m.isRoutine); len(rest)+len(runs[0].output) > 0 {
		requests = rest
	}
	for _, r := range requests {
		m.sortUnordered(r)
		m.fill(r)
		merged.requests = append(merged.requests, r)
	}
	if m.withheld != nil && runs[0].afterPacked && len(runs[0].output) > 0 {
		merged.output = anyOutput()
		return merged
	}
	merged.output, merged.anyOrder = m.output(each(runs, func(r *result) []line { return r.output }))
	merged.output = each(merged.output, m.withLimits)
	return merged
}

// present returns the samples of the runs that sent a request.
func (r *request) present() []*request {
	return slices.DeleteFunc(slices.Clone(r.samples), func(sample *request) bool { return sample == nil })
}

func (m *merger) fill(r *request) {
	samples := r.present()
	r.background = samples[0].background
	r.head = m.line(each(samples, func(s *request) line { return s.head }))
	r.head.optional = slices.ContainsFunc(r.samples, func(s *request) bool { return s == nil || s.head.optional })
	statuses := each(samples, func(s *request) string { return s.status })
	slices.Sort(statuses)
	r.status = strings.Join(slices.Compact(statuses), " or ")
	sent := each(samples, func(s *request) []line { return foldRelease(s.sent) })
	if m.withheld == nil {
		sent = agreedSettings(sent)
	}
	r.sent = m.fields(sent)
	for i, l := range r.sent {
		l.traits = m.traits(l)
		r.sent[i] = m.withLimits(l)
		if l.key == inputKey && m.withheld != nil { // it may be a real password
			r.sent[i].text = varying.Optional
		}
	}
	r.answer = each(m.fields(each(samples, func(s *request) []line { return s.answer })), m.withLimits)
	r.foldSchemas(m.recorded[r.samples[0]])
}

// fields pairs the runs' fields by key. If each run has others of the same nesting, their names vary. Otherwise they
// are optional.
func (m *merger) fields(runs [][]line) (merged []line) {
	type identity struct {
		key   string
		count int // a response may have several warnings
	}
	byKey := map[identity][]line{}
	identities := each(runs, func(lines []line) []identity {
		counts := map[string]int{}
		return each(lines, func(l line) identity {
			counts[hard(l.key)]++
			id := identity{hard(l.key), counts[hard(l.key)]}
			byKey[id] = append(byKey[id], l)
			return id
		})
	})
	others := make([][]line, len(runs))
	for run, ids := range identities {
		for i, id := range ids {
			if len(byKey[id]) < len(runs) {
				others[run] = append(others[run], runs[run][i])
			} else if run == 0 {
				merged = append(merged, m.line(byKey[id]))
			}
		}
		slices.SortStableFunc(others[run], func(a, b line) int {
			return cmp.Or(strings.Compare(nesting(a.key), nesting(b.key)), strings.Compare(a.text, b.text))
		})
	}
	if differOnlyInNames(others) {
		return append(merged, m.lines(others)...)
	}
	for _, id := range slices.Concat(identities...) {
		if n := len(byKey[id]); n > 0 && n < len(runs) {
			merged = append(merged, line{key: literalKey(id.key), text: varying.Optional, optional: true, samples: byKey[id]})
			delete(byKey, id)
		}
	}
	return merged
}

func differOnlyInNames(runs [][]line) bool {
	alike := func(a, b line) bool { return nesting(a.key) == nesting(b.key) }
	return !slices.ContainsFunc(runs, func(lines []line) bool { return !slices.EqualFunc(runs[0], lines, alike) })
}

func sameLength[T any](lists [][]T) bool {
	return varying.Agree(each(lists, func(list []T) int { return len(list) }))
}

// lines merges lists of the same length item by item.
func (m *merger) lines(runs [][]line) (merged []line) {
	for i := range runs[0] {
		merged = append(merged, m.line(each(runs, func(lines []line) line { return lines[i] })))
	}
	return merged
}

func fitsAll(want line, samples []line) bool {
	return !slices.ContainsFunc(samples, func(got line) bool { return !fits(want, got) })
}

func (m *merger) line(samples []line) line {
	for _, s := range samples {
		l := line{key: literalKey(s.key), text: string(varying.Literal(s.text)), typed: s.typed}
		if fitsAll(l, samples) {
			return line{key: m.withheld.replace(l.key), text: m.withheld.replace(l.text), typed: s.typed, samples: samples}
		}
	}
	l := line{samples: samples, key: m.key(each(samples, func(s line) string { return hard(s.key) }))}
	texts := each(samples, func(s line) string { return hard(s.text) })
	if l.key == "" {
		texts = each(texts, withoutColumns)
	}
	switch {
	case !varying.Agree(each(samples, typeOf)):
		l.text = varying.Optional
	case samples[0].typed && !varying.Agree(texts):
		l.typed = true
		l.text = typeOf(samples[0])
	default:
		l.typed = samples[0].typed
		l.text = string(m.numbering.Learn(texts))
	}
	if samples[0].secret && strings.HasPrefix(l.text, "<varies") {
		l.parts = m.parts(each(samples, func(s line) string { return s.raw }), samples[0].masker)
	}
	return l
}

// key takes keys of the same nesting, and learns each name by itself.
func (m *merger) key(samples []string) string {
	if varying.Agree(samples) {
		return literalKey(samples[0])
	}
	paths := each(samples, splitKey)
	learned := slices.Clone(paths[0])
	for i := range learned {
		learned[i].name = string(m.numbering.Learn(each(paths, func(path []segment) string { return path[i].name })))
	}
	return joinKey(learned)
}

// parts returns "" if the secrets have nothing in common.
func (m *merger) parts(secrets []string, hasher *masker) varying.Pattern {
	pattern := varying.Learn(secrets)
	literals, holes := pattern.Split()
	if strings.Join(literals, "") == "" {
		return ""
	}
	for i, hole := range holes {
		values := each(secrets, func(secret string) string {
			all, _ := pattern.Match(secret)
			return all[i]
		})
		if hole.Kind == varying.Varies && varying.Random(values) {
			_, numbered := m.numbering.Learn(each(values, hasher.secret)).Split()
			holes[i] = numbered[0]
		}
	}
	return varying.Join(each(literals, hasher.hashPart), holes)
}
