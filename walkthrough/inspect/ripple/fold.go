package ripple

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kuberow/internal/base/screen"
)

// Ripple is all that one command line caused, in lines.
type Ripple struct {
	Origin int64  // its first revision
	Title  string // kubectl apply
	Rows   int
	By     string        // who began it: you, or a program
	Yours  int           // rows that nothing in the cluster caused
	Others []string      // who answered
	Took   time.Duration // from the first row to the last
	Lines  []*Line
	Events int // rows that are notes for people, and have no line
	Steps  int // rows on the way to one that has a line

	lineOf map[int64]*Line // by revision
	began  int64           // the command's first revision, even if its row is compacted
}

// Line is one change, or several that did the same for the same reason.
type Line struct {
	Row           // the first of them
	Up    *Line   // whom it answers; nil for what nobody caused
	Rows  []int64 // kv.ids
	Were  []int64 // kv.ids of what each object was before, and before the steps that had the same cause
	Lane  string  // the column of its writer
	News  bool    // status that flows back; everything else makes or changes things
	Named bool    // other objects of its kind have lines, too
	after time.Duration

	// Rounds is the number of repeated rounds that the line summarizes, or 0. Rows then has the writes of all their
	// lines, and Up is the cause of the first.
	Rounds int
	folded []*Line
	upLane string // if Up is a summary, the lane of the cause within it

	siblings bool // several ReplicaSets of its Deployment were created or scaled
	apart    bool // the line above does not say which pod is meant

	span    time.Duration // from the first of its rows to the last
	updates int           // how many writes of one object a row stands for, at most
}

// lanes are the writers whose columns have a fixed place, from the wish to the nodes and on to the network.
var lanes = []string{
	"you", "node-lifecycle-controller", "taint-eviction-controller",
	"cronjob-controller", "deployment-controller", "statefulset-controller", "daemonset-controller", "job-controller",
	"namespace-controller", "garbage-collector-controller", "replicaset-controller", "scheduler", "kubelet", "endpoints",
}

// laneOf is the column of a row's writer; those who do one thing twice share it.
func laneOf(r *Row) string {
	if r.Foreign() {
		return "you"
	}
	switch w := r.Writer(); w {
	case "endpoints-controller", "endpointslice-controller", "endpointslice-mirroring-controller":
		return "endpoints"
	default:
		return w
	}
}

// Fold makes lines of rows, with one line for the repeated rounds of a rollout or another loop.
func Fold(rows []Row) *Ripple {
	r := group(rows)
	r.foldRounds()
	r.name()
	return r
}

// Unroll is like Fold, but keeps every round.
func Unroll(rows []Row) *Ripple {
	r := group(rows)
	r.name()
	return r
}

// group puts the visible rows that have the same action and the same line as their cause into one line.
func group(rows []Row) *Ripple {
	r := &Ripple{Rows: len(rows), lineOf: map[int64]*Line{}}
	if len(rows) == 0 {
		return r
	}
	r.Origin, r.Title, r.By = rows[0].Revision, Title(&rows[0]), screen.Plain(rows[0].Writer())
	r.began = cmp.Or(rows[0].Origin, rows[0].Revision)
	r.Took = rows[len(rows)-1].time().Sub(rows[0].time())
	type similar struct {
		up *Line
		action
	}
	open := map[similar]*Line{}  // lines that may take one more row
	latest := map[string]*Line{} // by key
	steps := map[string][]*Row{} // hidden rows since the last line of the same writer and object
	for i, drawn := range visible(rows) {
		row := &rows[i]
		r.count(row)
		up := r.lineOf[row.Cause]
		switch {
		case drawn:
			like := similar{up, row.action()}
			l := open[like]
			// A row cannot join a line that is above its object's previous write.
			if previous := latest[row.Key]; l == nil || l.News || previous != nil && previous.ID >= l.ID {
				l = r.addLine(row, up, row.time().Sub(rows[0].time()))
			}
			open[like], latest[row.Key] = l, l
			r.join(l, row, steps[row.object()])
			delete(steps, row.object())
		case row.Event():
			r.Events++
			if row.Sub == 0 {
				r.lineOf[row.Revision] = up
			}
		case row.Sub > 0: // written in the same transaction as the row before
			r.Steps++
		default:
			r.Steps++
			r.lineOf[row.Revision] = up // until there is the line that stands for it
			steps[row.object()] = append(steps[row.object()], row)
		}
	}
	r.nameRun(&rows[0], slices.ContainsFunc(rows, func(row Row) bool { return row.Step == 0 && row.Revision != r.Origin }))
	return r
}

// nameRun replaces the title if it would describe only the first of a client's several requests.
func (r *Ripple) nameRun(first *Row, several bool) {
	if client, ok := strings.CutPrefix(r.Title, first.Verb+" by "); ok && several {
		r.Title = "run of " + client
	}
}

func (r *Ripple) addLine(first *Row, up *Line, after time.Duration) *Line {
	l := &Line{Row: *first, Up: up, Lane: laneOf(first), News: first.news(), after: after}
	if n := len(r.Lines); n > 0 { // who asked earlier may have been served later
		l.after = max(l.after, r.Lines[n-1].after)
	}
	r.Lines = append(r.Lines, l)
	return l
}

// join adds a row to a line, with the hidden steps that led to it.
func (r *Ripple) join(l *Line, row *Row, steps []*Row) {
	was := row.PrevID
	for _, step := range slices.Backward(steps) { // the line describes only the changes that its cause explains
		if step.ID == was && step.Cause == row.Cause && row.Scaled == 0 {
			was = step.PrevID
		}
	}
	l.Rows, l.Were = append(l.Rows, row.ID), append(l.Were, was)
	l.span, l.updates = row.time().Sub(l.time()), max(l.updates, len(steps)+1)
	r.lineOf[row.Revision] = l
	for _, step := range steps {
		r.lineOf[step.Revision] = l
	}
}

// name finds the lines whose kind does not say which object is meant.
func (r *Ripple) name() {
	// A Deployment's ReplicaSets differ only in the last part of their names.
	family := func(l *Line) string { return l.Key[:strings.LastIndexByte(l.Key, '-')+1] }
	first := map[string]string{} // key, by kind and by family
	several := map[string]bool{}
	for _, l := range r.Lines {
		sets := []string{l.Kind}
		if l.Version == 1 || l.Scaled != 0 {
			sets = append(sets, family(l))
		}
		for _, set := range sets {
			first[set] = cmp.Or(first[set], l.Key)
			several[set] = several[set] || first[set] != l.Key
		}
	}
	mentioned := map[string]bool{}
	for i, l := range r.Lines {
		l.Named, l.siblings = several[l.Kind], several[family(l)]
		if i > 0 && l.Up != nil {
			above := r.Lines[i-1]
			l.apart = (l.Named || len(l.Up.Rows) > 1) && (above.Key != l.Key || len(above.Rows) > 1)
		}
		l.apart = l.apart || !mentioned[l.Key]
		mentioned[l.Key] = true
	}
}

// count adds a row to the sentence.
func (r *Ripple) count(row *Row) {
	if row.Step == 0 {
		r.Yours++
		return
	}
	if lane := laneOf(row); !slices.Contains(r.Others, lane) {
		r.Others = append(r.Others, lane)
	}
}

// Title names the command line; a client without a name for it is named itself, and one that says no name by its user.
func Title(r *Row) string {
	if r.Command != "" {
		return screen.Plain(r.Command)
	}
	agent, _, _ := strings.Cut(r.Agent, "/")
	if strings.HasPrefix(agent, "kuberow ") { // one of its commands
		return screen.Plain(agent)
	}
	return screen.Plain(strings.TrimSpace(r.Verb + " by " + cmp.Or(agent, r.User)))
}

// news tells of status that flows back to who waits for it.
func (r *Row) news() bool {
	return r.Version > 1 && r.Verb != "delete" && r.Kind != "Pod" && (strings.HasSuffix(r.Path, "/status") || strings.HasPrefix(r.Kind, "Endpoint"))
}

// object names what a writer works on.
func (r *Row) object() string { return r.Writer() + "\x00" + r.Key }

// action is what a write did, regardless of the object's name.
type action struct {
	writer, kind, word, state, disruption, reason string
	scaling                                       int // 1 for up, -1 for down
	news, inferred, helmRelease                   bool
}

func (r *Row) action() action {
	return action{
		r.Writer(), r.Kind, r.word(), r.podNews(), r.Disruption, r.Reason, cmp.Compare(r.Scaled, 0),
		r.news(), r.Inferred, r.isHelmRelease(),
	}
}
