package ripple

// A rolling update is a feedback loop: a pod becomes ready, the controller takes the next step, and another pod
// becomes ready. Each turn of such a loop is a round. This file replaces the rounds that only repeat earlier ones with
// one line.

import "slices"

// round is a line that closes a feedback loop, with its effects up to the next such line.
type round struct {
	lines []*Line // in order; the first is the cause of the others
	kept  bool
}

// fewestFolded is the least number of consecutive rounds that is worth a summary.
const fewestFolded = 2

// slideLines is about how many lines can be read on one slide.
const slideLines = 30

// foldRounds keeps the last round, any in which something new happens, and the first if there is room.
func (r *Ripple) foldRounds() {
	rounds, roundOf := findRounds(r.Lines)
	if len(rounds) <= fewestFolded {
		return
	}
	keepNovel(r.Lines, roundOf)
	if len(r.Lines) <= slideLines {
		rounds[0].kept = true
	}
	if last := rounds[len(rounds)-1]; last.lines[0].Up.isReport() {
		last.kept = true
	}
	for keepCauses(rounds, roundOf) || keepShortRuns(rounds) {
		// Each rule can give the other more to keep.
	}
	summaryOf := map[*round]*Line{}
	for _, run := range foldable(rounds) {
		first := run[0].lines[0]
		summary := &Line{Row: first.Row, Up: first.Up, Lane: first.Lane, Rounds: len(run), after: first.after}
		for _, folded := range run {
			summaryOf[folded] = summary
		}
	}
	r.replace(func(l *Line) *Line { return summaryOf[roundOf[l]] })
}

// findRounds returns the rounds in order, and the round of each line that is in one.
func findRounds(lines []*Line) (rounds []*round, roundOf map[*Line]*round) {
	roundOf = map[*Line]*round{}
	for _, l := range lines {
		current := roundOf[l.Up]
		if l.startsRound(current) {
			current = &round{}
			rounds = append(rounds, current)
		}
		if current != nil {
			current.lines = append(current.lines, l)
			roundOf[l] = current
		}
	}
	return rounds, roundOf
}

// startsRound reports whether a controller reacts to an effect of its own work. Inside a round, it must also repeat
// an action of that round. Outside controllers can loop without any report, by undoing each other's writes.
func (l *Line) startsRound(current *round) bool {
	if l.Up == nil || !l.Inferred && (l.News || l.Status != "" || !l.Up.isReport()) {
		return false
	}
	action := l.action()
	for cause := l.Up; cause != nil; cause = cause.Up {
		if cause.Lane == l.Lane && (current == nil || cause.action() == action) {
			return true
		}
		if current != nil && cause == current.lines[0] {
			break
		}
	}
	return false
}

// isReport reports whether a line says what happened, as opposed to what should happen.
func (l *Line) isReport() bool { return l.News || l.Status != "" || l.Version == 0 }

// keepNovel keeps the rounds with an action that no earlier line has, such as the first failure of a pod.
func keepNovel(lines []*Line, roundOf map[*Line]*round) {
	seen := map[action]bool{}
	for _, l := range lines {
		if in := roundOf[l]; in != nil && !l.News && !seen[l.action()] {
			in.kept = true
		}
		seen[l.action()] = true
	}
}

// keepCauses keeps a round if a kept one reacts to its spec write. It reports whether it changed anything.
func keepCauses(rounds []*round, roundOf map[*Line]*round) (changed bool) {
	for _, effect := range slices.Backward(rounds) {
		cause := effect.lines[0].Up
		if in := roundOf[cause]; effect.kept && in != nil && !in.kept && !cause.isReport() {
			in.kept = true
			changed = true
		}
	}
	return changed
}

// keepShortRuns keeps what is not worth a summary. It reports whether it changed anything.
func keepShortRuns(rounds []*round) (changed bool) {
	for _, run := range foldable(rounds) {
		if len(run) >= fewestFolded {
			continue
		}
		for _, short := range run {
			short.kept = true
		}
		changed = true
	}
	return changed
}

// foldable returns the runs of consecutive rounds that are not kept.
func foldable(rounds []*round) (runs [][]*round) {
	for i, current := range rounds {
		switch {
		case current.kept:
		case i == 0 || rounds[i-1].kept:
			runs = append(runs, []*round{current})
		default:
			runs[len(runs)-1] = append(runs[len(runs)-1], current)
		}
	}
	return runs
}

// replace moves lines into their summaries, each of which takes the place of its first line. A status stays if it
// leads to a line that stays, or is the final one of its object.
func (r *Ripple) replace(summaryOf func(*Line) *Line) {
	moved := map[*Line]*Line{}
	needed := map[*Line]bool{}
	leadsInto := map[*Line]*Line{} // the first summary that has one of its effects
	hasLaterStatus := map[string]bool{}
	for _, l := range slices.Backward(r.Lines) {
		wanted := l.News && (needed[l] || !hasLaterStatus[l.Key]) && leadsInto[l] == nil
		summary := summaryOf(l)
		if into := leadsInto[l]; summary == nil && into != nil && into.ID < l.ID && l.News && !needed[l] {
			summary = into // it is drawn only as a cause, and its effects are not
		}
		if summary == nil || wanted && l.Up.isReport() && l.ID != summary.ID {
			needed[l.Up] = true
		} else {
			moved[l] = summary
			leadsInto[l.Up] = summary
		}
		hasLaterStatus[l.Key] = hasLaterStatus[l.Key] || l.News
	}
	var lines []*Line
	for _, l := range r.Lines {
		summary := moved[l]
		if summary == nil {
			lines = append(lines, l)
			continue
		}
		if summary.folded == nil {
			lines = append(lines, summary)
		}
		summary.folded = append(summary.folded, l)
		summary.Rows = append(summary.Rows, l.Rows...)
		summary.Were = append(summary.Were, l.Were...)
		summary.span = max(summary.span, l.after+l.span-summary.after)
	}
	for _, l := range lines {
		if summary := moved[l.Up]; summary != nil {
			l.Up, l.upLane = summary, l.Up.Lane
		}
	}
	for revision, l := range r.lineOf {
		if summary := moved[l]; summary != nil {
			r.lineOf[revision] = summary
		}
	}
	r.Lines = lines
}
