package drill

import "slices"

const nodeHint = "A kubelet reads its files only at `systemctl restart kubelet`, and a changed unit needs " +
	"`systemctl daemon-reload` first. "

const lastHint = "Pods read their environment only at startup, and failed pods are retried with a growing delay. " +
	"`kubectl rollout restart deployment` replaces them now. Check your own changes too, with `kuberow history`.\n\n" +
	"There are no more hints. To give up, run `kuberow drill solution`."

// countDiagnosis counts a command line that ran kuberow diagnose as a hint, and returns a notice of that.
func (s *session) countDiagnosis(words []string, status int) string {
	const usageError = 2
	isHelp := slices.Contains(words, "--help") || slices.Contains(words, "-h")
	isDiagnosis := len(words) > 1 && words[0] == "kuberow" && words[1] == "diagnose"
	isOfThePast := len(words) > 1 && words[1] == "at" && slices.Contains(words, "diagnose")
	if !isDiagnosis && !isOfThePast || isHelp || status == usageError || s.solved() {
		return ""
	}
	s.diagnoses++
	_ = s.save() // at worst, it is not counted
	return "In a drill, kuberow diagnose counts as a hint.\n"
}

// nextHint returns Markdown. It skips faults that were undone, and postpones those that the student has worked on.
func (d *drill) nextHint(changes []change) string {
	var untouched, attempted []*incident
	fixes := attribute(d.incidents, changes)
	for _, i := range d.incidents {
		switch {
		case i.hintsShown > len(i.Hints) || i.undoneBy(changes):
		case len(fixes[i]) == 0:
			untouched = append(untouched, i)
		default:
			attempted = append(attempted, i)
		}
	}
	remaining := slices.Concat(untouched, attempted)
	if len(remaining) == 0 && d.admin {
		return nodeHint + lastHint
	} else if len(remaining) == 0 {
		return lastHint
	}
	i := remaining[0]
	label := "**Hint:** "
	if i.hintsShown == 0 && slices.ContainsFunc(d.incidents, func(i *incident) bool { return i.hintsShown > 0 }) {
		label = "**Hint for another fault:** "
	}
	if i.hintsShown++; i.hintsShown > len(i.Hints) {
		return "**Cause:** " + i.Cause
	}
	return label + i.Hints[i.hintsShown-1]
}
