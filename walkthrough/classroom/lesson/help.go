package lesson

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
)

// advice returns one of two Markdown texts: a terminal has commands where the page of a class has buttons.
func (a *Attempt) advice(terminal, page string) string {
	if a.on.Browser {
		return a.on.Markdown(page)
	}
	return a.on.Markdown(terminal)
}

func (a *Attempt) exerciseHelp() string {
	page := "" // its buttons are below the task
	if len(a.files) > 0 {
		page = "Edit files with the **File** menu. They save as you type, but only kubectl sends them to the cluster."
	}
	return a.advice("Stuck? Run `kuberow lesson hint`, or `kuberow lesson back` to undo your changes.", page)
}

// task repeats the current step, or the exercise.
func (a *Attempt) task() string {
	text := a.steps[a.step].text
	if !a.exercising() {
		for _, c := range a.steps[a.step].commands[:a.typed+1] {
			text = cmp.Or(c.text, text)
		}
		return a.repeatNotice() + a.prose(text) + a.toType()
	}
	return a.prose(text[strings.LastIndex(text, "\n## ")+1:]) + a.exerciseHelp()
}

// checklist shows the state of every check.
func (a *Attempt) checklist() string {
	var b strings.Builder
	for i, f := range a.facts {
		if f.true {
			b.WriteString(a.labeled(screen.Good, "   done:", a.names.Replace(a.Checks[i].Fact)))
		} else {
			b.WriteString(a.notYet(i))
		}
	}
	return b.String()
}

// hint returns the next hint of the first failing check.
func (a *Attempt) hint() string {
	if !a.exercising() {
		return a.toType()
	}
	first := a.missing()
	if a.solved || first < 0 {
		return "The exercise is solved.\n\n" + a.prose(a.Debrief) + a.on.Markdown(a.Can)
	}
	if a.hints == nil {
		a.hints = map[int]int{}
	}
	hints := a.Checks[first].Hints
	n := min(max(a.hints[first], 0)+1, len(hints))
	a.hints[first] = n
	more := a.advice("`kuberow lesson hint` shows another hint.", "**Hint** shows another.")
	if n == len(hints) {
		more = a.advice("That was the last hint. `kuberow lesson solution` shows a solution.",
			"That was the last hint for this check. **Solution** shows a solution.")
	}
	subject := a.notYet(first)
	if a.on.Browser {
		subject = a.on.Paint(screen.Missing, "Hint for:") + " " + a.names.Replace(a.Checks[first].Fact) + "\n"
	}
	return subject + "\n" + a.prose(hints[n-1]) + more
}

func (a *Attempt) sawLastHint() bool {
	for i, c := range a.Checks {
		if a.hints[i] >= len(c.Hints) {
			return true
		}
	}
	return false
}

func (a *Attempt) withholdsSolution() bool { return !a.solved && !a.sawLastHint() }

// solution shows the first sample answer, once the student has solved the exercise or run out of hints.
func (a *Attempt) solution() string {
	if !a.exercising() {
		return "You have not reached the exercise yet. " + a.toType()
	}
	if a.withholdsSolution() {
		return a.advice("The solution is available after the last hint. Run `kuberow lesson hint`.",
			"The solution is available after the last hint. Choose **Hint**.")
	}
	a.sawSolution = a.sawSolution || !a.solved
	names := a.names.On(a.Desk.Databases()...) // a copy, so that looking does not fix the value of a name
	var b strings.Builder
	const first = "If you have changed anything, %s first: this solution starts from the beginning of the exercise."
	b.WriteString(a.advice(fmt.Sprintf(first, "run `kuberow lesson back`"), fmt.Sprintf(first, "choose **Undo all**")))
	b.WriteString(a.on.Markdown(a.names.On().ReplaceMarkdown(context.Background(), a.Solution)))
	for _, line := range lines(a.Solve[0]) {
		b.WriteString(a.instruction(screen.Escape(names.Replace(line))) + "\n\n")
	}
	return b.String()
}

// instruction shows a command, or describes in words a change to a file.
func (a *Attempt) instruction(line string) string {
	paint := func(text string) string { return a.on.Paint(screen.Typed, strings.Trim(text, "\n")) }
	quote := func(text string) string {
		if a.on.Browser { // where painted text is a command, which a click pastes into the terminal
			return a.on.Markdown("````text\n" + strings.Trim(text, "\n") + "\n````")
		}
		return paint(text)
	}
	switch words, _ := play.Words(line); {
	case len(words) == 4 && words[0] == "edit" && words[3] == "":
		return fmt.Sprintf("In %s, remove:\n%s", words[1], quote(words[2]))
	case len(words) == 4 && words[0] == "edit":
		return fmt.Sprintf("In %s, replace:\n%s\nwith:\n%s", words[1], quote(words[2]), quote(words[3]))
	case len(words) == 3 && words[0] == "write":
		return fmt.Sprintf("Save this as %s:\n%s", words[1], quote(words[2]))
	}
	return paint(line)
}
