package lab

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
)

// The review of a practice exam takes its structure from solution.md, in which "## Storage" starts a domain and
// "### 3. Title" a task. A criterion belongs to the task whose number it starts with.

var taskNumber = lazyregexp.New(`^\d+`)

// reviewedTask is a task's section of solution.md, with the student's results.
type reviewedTask struct {
	domain, title, solution string
	outcome                 Handin
}

// Review grades a submission, and returns the solution of each missed task and the score by domain, as Markdown.
// It saves a version with every solution in the data directory.
func (p *Practice) Review(ctx context.Context, submission string) (string, error) {
	timeLeft := p.TimeLeft(time.Now())
	l := &Lab{Name: p.Lab, files: p.Files}
	if err := l.parse(); err != nil {
		return "", err
	}
	results, err := l.gradeFile(ctx, submission)
	if err != nil {
		return "", fmt.Errorf("grade %s: %w", submission, err)
	}
	tasks := withResults(splitSolution(p.Solution), results)
	var every, missed strings.Builder
	for _, t := range tasks {
		every.WriteString(t.markdown())
		if !t.outcome.Passed() {
			missed.WriteString(t.markdown())
		}
	}
	score := scoreByDomain(tasks) + timeLeft + "\n\n"
	path := filepath.Join(p.dir, "review.md")
	if err := os.WriteFile(path, []byte(screen.Escape(score+every.String())), 0o600); err != nil {
		return "", err
	}
	return screen.Escape(missed.String() + score + "The solutions of all tasks are in `" + path + "`.\n"), nil
}

func splitSolution(markdown string) (tasks []*reviewedTask) {
	domain := "Tasks"
	current := new(reviewedTask) // collects the text outside of tasks
	inCode := false
	for line := range strings.Lines(markdown) {
		if strings.HasPrefix(line, "```") {
			inCode = !inCode
		}
		marks, heading, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch {
		case !inCode && marks == "##":
			domain = heading
			current = new(reviewedTask)
		case !inCode && marks == "###" && taskNumber().MatchString(heading):
			current = &reviewedTask{domain: domain, title: heading}
			tasks = append(tasks, current)
		default:
			current.solution += line
		}
	}
	return tasks
}

// withResults returns the tasks that have criteria. A criterion without a task still counts.
func withResults(tasks []*reviewedTask, results []Result) []*reviewedTask {
	other := &reviewedTask{domain: "Other", title: "Other criteria"}
	for _, r := range results {
		owner := other
		for _, t := range tasks {
			if taskNumber().FindString(t.title) == taskNumber().FindString(r.Criterion) {
				owner = t
			}
		}
		owner.outcome.Results = append(owner.outcome.Results, r)
	}
	return slices.DeleteFunc(append(tasks, other), func(t *reviewedTask) bool { return t.outcome.Results == nil })
}

func (t *reviewedTask) markdown() string {
	text := fmt.Sprintf("## %s: %s\n\n", t.title, t.outcome.outOf())
	for _, r := range t.outcome.Results {
		if !r.Passed {
			text += fmt.Sprintf("- Missed %s. %s\n", r.title(), r.Seen)
		}
	}
	return strings.TrimSpace(text) + "\n\n" + strings.TrimSpace(t.solution) + "\n\n"
}

func scoreByDomain(tasks []*reviewedTask) string {
	var domains []string
	for _, t := range tasks {
		if !slices.Contains(domains, t.domain) {
			domains = append(domains, t.domain)
		}
	}
	var total Handin
	table := "| Domain | Score | Tasks to review |\n|---|---|---|\n"
	for _, domain := range domains {
		var part Handin
		var missed []string
		for _, t := range tasks {
			if t.domain != domain {
				continue
			}
			part.Results = append(part.Results, t.outcome.Results...)
			if !t.outcome.Passed() {
				missed = append(missed, taskNumber().FindString(t.title))
			}
		}
		total.Results = append(total.Results, part.Results...)
		table += fmt.Sprintf("| %s | %s | %s |\n", domain, part.outOf(), strings.Join(missed, ", "))
	}
	return "## Your score: " + total.outOf() + "\n\n" + table + "\n"
}

func (h *Handin) outOf() string { return formatPoints(h.Score()) + " of " + formatPoints(h.maximum()) }
