package recording

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
)

// CheckStated returns how a run contradicts a file of format 1 or 2. Each text starts with a line number, and may
// contain secrets.
func (f *File) CheckStated(run *Run) (differences []string) {
	version := f.kubectlOf(run)
	if version != "" && !slices.Contains(f.kubectls, version) {
		return []string{fmt.Sprintf("1: it was recorded with kubectl %s, not %s", strings.Join(f.kubectls, ", "), version)}
	}
	isDraft := !slices.ContainsFunc(f.Steps, func(s *Step) bool { return s.stated != nil })
	run.mu.Lock()
	defer run.mu.Unlock()
	for i, step := range f.commands()[:len(run.commands)] {
		c := &statedCheck{
			step: step, command: run.commands[i], rules: f.rulesOf(step), taken: map[*Exchange]bool{},
			strict: f.Origin.Format == StrictFormat && !isDraft,
		}
		statements := slices.DeleteFunc(slices.Clone(step.stated), func(t *statement) bool {
			return version != "" && t.versions != nil && !slices.Contains(t.versions, version)
		})
		c.requests(statedRequests(statements))
		c.output(statements)
		differences = append(differences, c.differences...)
	}
	return differences
}

var kubectlClient = lazyregexp.New(`kubectl/v(\d+\.\d+)`)

// kubectlOf returns the version whose statements count, or "" if the file has only one set.
func (f *File) kubectlOf(run *Run) string {
	if len(f.kubectls) == 0 {
		return ""
	}
	if m := kubectlClient().FindStringSubmatch(strings.Join(run.clients(nil), " ")); m != nil {
		return m[1]
	}
	return slices.Max(f.kubectls)
}

// A statedCheck compares one command.
type statedCheck struct {
	step    *Step
	command *command
	rules   rules
	strict  bool // the file also states that there are no other writes, and that writes have no other fields

	taken       map[*Exchange]bool
	differences []string
}

func (c *statedCheck) add(number int, format string, args ...any) {
	c.differences = append(c.differences, fmt.Sprint(number, ": ")+fmt.Sprintf(format, args...))
}

func (c *statedCheck) requests(stated []*statedRequest) {
	var latest, beforeBarrier *Exchange // of the command's own writes
	for i, r := range stated {
		if r.barrier && !c.rules.match("order", "", "") {
			beforeBarrier = latest
		}
		if c.rules.match("request", r.route(), "") || dependsOnTiming(stated, i) {
			continue
		}
		e, problems := c.closest(r)
		for _, problem := range problems {
			c.add(r.number, "%s: %s", r.route(), problem)
		}
		if e == nil || !r.isWrite() {
			continue
		}
		c.taken[e] = true
		if r.background {
			continue
		}
		if beforeBarrier != nil && e.Began.Before(beforeBarrier.Began) {
			c.add(r.number, "%s: now comes before %s %s", r.route(), beforeBarrier.Method, beforeBarrier.Path)
		}
		if latest == nil || e.Began.After(latest.Began) {
			latest = e
		}
	}
	for _, e := range c.command.exchanges {
		if c.strict && c.isUnrecorded(e, stated) {
			c.add(c.step.Line, "%s %s: sent but not recorded", e.Method, e.Path)
		}
	}
}

// dependsOnTiming recognizes watches, reads that wait, and writes that a later one replaces.
func dependsOnTiming(stated []*statedRequest, i int) bool {
	r := stated[i]
	if r.isWrite() {
		replaceable := r.status >= "400" || strings.HasSuffix(r.path, "/status")
		return replaceable && slices.ContainsFunc(stated[i+1:], func(o *statedRequest) bool { return o.route() == r.route() })
	}
	for _, later := range stated[i+1:] {
		if later.isWrite() {
			break
		}
		if r.method == http.MethodGet && later.route() == r.route() && later.query == r.query {
			return true
		}
	}
	deletes := func(o *statedRequest) bool {
		return o.method == http.MethodDelete && (o.path == r.path || strings.HasPrefix(o.path, r.path+"/") && r.query != "")
	}
	return r.status == "no" || statedWatch().MatchString(r.query) || slices.ContainsFunc(stated[:i], deletes)
}

var statedWatch = lazyregexp.New(`(?i)\bwatch=(1|true)\b`)

// isUnrecorded leaves out the attempts and intermediate writes that those formats did not record.
func (c *statedCheck) isUnrecorded(e *Exchange, stated []*statedRequest) bool {
	if c.taken[e] || !e.isWrite() || !e.succeeded() || c.rules.match("request", e.Method+" "+e.Path, "") {
		return false
	}
	if e.subresource != "status" && (!e.Background || e.Method == http.MethodPost) {
		return true
	}
	mayRepeatEarlierStep := e.Background && e.subresource == "status"
	return !mayRepeatEarlierStep && !slices.ContainsFunc(stated, func(r *statedRequest) bool { return r.addresses(e) })
}

// closest returns the exchange with the fewest differences from a request.
func (c *statedCheck) closest(r *statedRequest) (best *Exchange, problems []string) {
	problems = []string{"recorded but not sent"}
	for _, e := range c.command.exchanges {
		if c.taken[e] || !r.addresses(e) {
			continue
		}
		if found := c.differ(r, e); best == nil || len(found) < len(problems) {
			best = e
			problems = found
		}
		if len(problems) == 0 {
			break
		}
	}
	return best, problems
}

func (r *statedRequest) addresses(e *Exchange) bool {
	stated := url.Values{}
	for term := range strings.SplitSeq(r.query, "&") {
		if plain, err := url.PathUnescape(term); err == nil {
			term = plain
		}
		if name, value, _ := strings.Cut(term, "="); name != "" {
			stated.Add(name, value)
		}
	}
	sorted := func(list string) string { return strings.Join(slices.Sorted(strings.SplitSeq(list, ",")), ",") }
	sameValue := func(was, now string) bool { return fitsStated(was, now) || fitsStated(sorted(was), sorted(now)) }
	sameValues := func(was, now []string) bool { return slices.EqualFunc(was, now, sameValue) }
	return r.method == e.Method && fitsStated(r.path, e.Path) && maps.EqualFunc(stated, e.Query, sameValues)
}

// unstatedField matches what a title has, and what those formats left out of a body.
var unstatedField = lazyregexp.New(
	`^(kind|apiVersion|metadata\.(name|namespace|managedFields\..*|annotations\.kubectl.*/last-applied-configuration))$`)

func (c *statedCheck) differ(r *statedRequest, e *Exchange) (problems []string) {
	note := func(part, was, now string) {
		problems = append(problems, fmt.Sprintf("%s: recorded %s, now %s", part, cmp.Or(was, "none"), cmp.Or(now, "none")))
	}
	compare := func(part, was, now string) {
		if was != "" && !fitsStated(was, now) && !c.rules.match("field", r.route(), part) {
			note(part, was, now)
		}
	}
	compare("the status", r.status, fmt.Sprint(e.Status))
	compare("the object", r.title, strings.TrimSpace(stringAt(e.Sent, "kind")+" "+stringAt(e.Sent, "metadata", "name")))
	mediaType, _, _ := strings.Cut(strings.TrimPrefix(e.Header.Get("Content-Type"), "application/"), ";")
	sends, _, _ := strings.Cut(r.sends, ";")
	compare("the media type", sends, mediaType)
	if r.sent == nil {
		problems = append(problems, "its recorded body cannot be read")
	}
	sent := leaves(e.Sent)
	nullCounts := c.strict && e.Method == http.MethodPatch
	fields := func(stated, now map[string]string, mayBeUnset bool) {
		for _, key := range slices.Sorted(maps.Keys(stated)) {
			was := stated[key]
			value, found := lookUpStated(now, key)
			isUnset := was == "none" && mayBeUnset && (!found || value == "null")
			if !isUnset && (!found || !fitsStated(was, value)) && !c.rules.match("field", r.route(), key) {
				note(key, cmp.Or(was, `""`), value)
			}
		}
	}
	stated := maps.Clone(r.sent)
	maps.DeleteFunc(stated, func(_, was string) bool { return was == "null" && !nullCounts || managers().MatchString(was) })
	fields(stated, sent, false)
	for _, key := range slices.Sorted(maps.Keys(sent)) {
		isEmpty := sent[key] == "{}" || sent[key] == "[]" || sent[key] == "null" && !nullCounts
		isExempt := isEmpty || unstatedField().MatchString(key) || c.rules.match("field", r.route(), key)
		if c.strict && r.isWrite() && !isExempt && !statesField(r.sent, key) {
			note(key, "", sent[key])
		}
	}
	if !c.rules.match("response", r.route(), "") {
		compare("the error", r.message, stringAt(e.Answered, "message"))
		fields(r.answered, leaves(e.Answered), true)
	}
	return problems
}

// lookUpStated takes a key that may have masks.
func lookUpStated(fields map[string]string, key string) (value string, found bool) {
	if value, found = fields[key]; found || !statedMask().MatchString(key) {
		return value, found
	}
	for _, other := range slices.Sorted(maps.Keys(fields)) {
		if fitsStated(key, other) {
			return fields[other], true
		}
	}
	return "", false
}

func statesField(stated map[string]string, key string) bool {
	if _, found := stated[key]; found {
		return true
	}
	for other, value := range stated {
		if managers().MatchString(value) && strings.HasPrefix(key, other+".") || fitsStated(other, key) {
			return true
		}
	}
	return false
}

// output requires the recorded lines in their order. Those formats allowed others in between.
func (c *statedCheck) output(statements []*statement) {
	rest := strings.Split(c.command.output, "\n")
	exit := "0"
	for _, t := range statements {
		was := t.lines[0]
		if t.mark == "?" {
			exit = was
		}
		if t.mark != "|" || c.rules.match("output", "", squeeze(was)) || progress().MatchString(was) {
			continue
		}
		i := slices.IndexFunc(rest, func(now string) bool {
			return fitsStated(squeeze(screen.Escape(was)), squeeze(screen.Escape(strings.TrimRight(now, "\r"))))
		})
		if i < 0 {
			c.add(t.number, "the output lacks %q", was)
			continue
		}
		rest = rest[i+1:]
	}
	if fmt.Sprint(c.command.exit) != exit {
		c.add(c.step.Line, "the exit status: recorded %s, now %d", exit, c.command.exit)
	}
}

var (
	// statedMask also matches what was cut or removed without a mask.
	statedMask = lazyregexp.New(`<(uid|t|klog|proxy|server|address|ip|id|hash|token|pem|suffix|node|nodePort|rv|` +
		`continue|n|age|secret|build)(:\d+|\+\d+s?)?>|…$|\.go\]|\b(LIVE|MERGED)\b`)
	statedSize = lazyregexp.New(`^(\d+) bytes( of JSON)?$`)
	managers   = lazyregexp.New(`^\d+ managers?$`)
)

// fitsStated lets a mask match anything. Masking changed the spaces around it, and a message was wrapped.
func fitsStated(was, now string) bool {
	if m := statedSize().FindStringSubmatch(was); m != nil && m[1] == fmt.Sprint(len(now)) {
		return true
	}
	was = varying.MaskHashesOf(was, now) // these formats kept the hashes of pod templates
	if !statedMask().MatchString(was) {
		return was == now || was == squeeze(now)
	}
	literals := each(statedMask().Split(squeeze(was), -1), regexp.QuoteMeta)
	pattern, err := regexp.Compile("^" + strings.Join(literals, ".*") + "$")
	return err == nil && pattern.MatchString(squeeze(now))
}
