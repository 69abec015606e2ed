package recording

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

// A Run is what happened when the commands of a file ran once. It is safe for concurrent use.
// Results are described only when they are needed, because a later command may reveal that a value is secret.
type Run struct {
	began  time.Time
	salted sync.Map // see secrets_salt.go

	mu        sync.Mutex
	chosen    chosen
	secrets   secrets
	temp      []string // see SurroundTemp
	inputs    []string // see secrets_input.go
	pemFields []pemField
	commands  []*command // one per "$" line so far
	finished  bool
	diagnosis *diagnosis // nil unless the findings are compared
}

type command struct {
	began, ended time.Time // ended is zero while it runs
	exchanges    []*Exchange
	output       string
	exit         int
	dropsReads   bool            // see DropReads
	afterPacked  bool            // the run had read a compressed Secret when it ended
	stamps       map[int64]bool  // the timestamps in its responses, as Unix times
	ages         map[string]bool // in its tables
}

// NewRun starts a run. began is when its cluster started.
func NewRun(began time.Time) *Run {
	return &Run{began: began, chosen: newChosen(), secrets: newSecrets()}
}

// Surround masks a value of the commands' environment. name is dir, home, tmp or server.
func (r *Run) Surround(name, value string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case len(value) <= 1:
	case strings.LastIndex(value, "/") == 0: // a manifest may well mention /root or /app
		r.chosen.words[value] = choice{placeholder: soft(name, value)}
	default:
		r.chosen.words[value] = choice{placeholder: "<" + name + ">"}
	}
}

// Begin starts the next "$" command.
func (r *Run) Begin() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.commands = append(r.commands, newCommand())
}

func newCommand() *command {
	return &command{began: time.Now(), stamps: map[int64]bool{}, ages: map[string]bool{}}
}

// DropReads frees the responses to the current command's reads as they arrive, unless its step asserts a field of one.
// Nothing else in them is compared, and a loop can read a large list many times.
// The answer to a review is compared, so it is kept.
func (r *Run) DropReads(step *Step) {
	r.mu.Lock()
	defer r.mu.Unlock()
	asserts := func(recorded *request) bool { return !recorded.isWrite() && len(recorded.assertions) > 0 }
	r.current().dropsReads = !slices.ContainsFunc(step.requests, asserts)
}

// End completes the current command. Background commands may still add their reactions to it.
func (r *Run) End(output string, exit int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.current()
	c.ended = time.Now()
	c.output = output
	c.exit = exit
	c.afterPacked = r.secrets.readPacked
	r.secrets.learnOutput(output)
}

// current returns a throwaway command before the first one begins.
func (r *Run) current() *command {
	if len(r.commands) == 0 {
		return newCommand()
	}
	return r.commands[len(r.commands)-1]
}

// Observe learns from an exchange, and adds it to the current command if it is to be compared.
// It does not modify the bodies.
func (r *Run) Observe(e Exchange, compared bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.finished {
		return
	}
	c := r.current()
	e.target = parsePath(e.Path)
	e.Sent = r.secrets.markBody(e.Sent, e.isSecret())
	if e.isSecret() && HasPacked(e.Answered) {
		r.secrets.notePacked(e.Answered)
	}
	e.Answered = r.secrets.markBody(e.Answered, e.isSecret())
	if !IsDiscovery(e.Path) {
		r.secrets.learnCredentials(e.Sent)
		r.secrets.learnCredentials(e.Answered)
	}
	r.secrets.learnPublic(&e)
	r.pemFields = append(r.pemFields, pemFields(&e)...)
	r.chosen.learn(&e, c)
	if !compared || IsDiscovery(e.Path) && !e.isWrite() {
		return
	}
	if c.dropsReads && !e.isWrite() && !e.isReview() && e.succeeded() && e.Answered != nil {
		e.Answered = object{} // nil would mean that it could not be decoded
	}
	i, _ := slices.BinarySearchFunc(c.exchanges, e.Began.Add(1), func(other *Exchange, t time.Time) int {
		return other.Began.Compare(t)
	})
	c.exchanges = slices.Insert(c.exchanges, i, &e)
}

// HasRejection reports whether a response can explain why a command failed. Clients probe for objects all the time,
// so a 404 or 409 counts only if the command printed its message.
func (r *Run) HasRejection() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.commands {
		for _, e := range c.exchanges {
			message := stringAt(e.Answered, "message")
			isPrinted := message != "" && strings.Contains(strings.ReplaceAll(c.output, `\`, ""), message)
			if e.Status >= http.StatusBadRequest && (!e.isStale() || isPrinted) {
				return true
			}
		}
	}
	return false
}

// UsesNamespace reports whether the current command sent a request to a namespace.
func (r *Run) UsesNamespace(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.ContainsFunc(r.current().exchanges, func(e *Exchange) bool { return e.namespace == name })
}

// Hide removes secrets from a text that is about to be printed.
func (r *Run) Hide(text string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return WithoutHashes(hideSecrets(text, r.secrets.replacer(time.Now(), true), unchanged))
}

func unchanged(text string) string { return text }

// commands returns the steps that have a result.
func (f *File) commands() []*Step {
	return slices.DeleteFunc(slices.Clone(f.Steps), func(s *Step) bool { return s.Setup })
}

// results describes each command that has run, without what the file ignores.
func (r *Run) results(f *File) (all []*result) {
	r.mu.Lock()
	defer r.mu.Unlock()
	latest := map[string]string{}
	for i, step := range f.commands()[:len(r.commands)] {
		all = append(all, r.result(r.commands[i], f, f.rulesOf(step), latest))
	}
	return all
}

// result takes and updates what background commands last wrote to each object.
func (r *Run) result(c *command, f *File, ignore rules, latest map[string]string) *result {
	m := r.masker(c)
	m.salt = f.salt
	described := result{output: m.output(), exit: c.exit, afterPacked: c.afterPacked}
	for _, l := range described.output {
		described.printed = append(described.printed, l.marked("|"))
	}
	for _, e := range withoutWaits(c.exchanges) {
		described.requests = append(described.requests, m.describe(e))
	}
	markHelmsReads(described.requests)
	kept := ignore.apply(described)
	reads, polled := distinctReads(kept.requests)
	kept.polled = polled
	var objects []*request
	others := kept.requests
	if !f.comparesRequests {
		objects, others = m.leftObjects(kept.requests, latest)
		objects = ignore.apply(result{requests: objects}).requests
	}
	kept.requests = slices.Concat(reads, lastAttempts(others), finalWrites(others, latest), objects)
	return kept
}
