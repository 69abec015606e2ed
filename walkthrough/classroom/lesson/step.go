package lesson

import (
	"context"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/internal/cmdline"
)

// advance moves to the next command if the student's command did what the lesson asked for.
func (a *Attempt) advance(ctx context.Context, words []string, failed bool) (string, error) {
	origin, wrote, err := a.lastWrite(ctx)
	if err != nil {
		return "", err
	}
	expected, err := play.Words(a.awaited())
	if err != nil {
		return "", err
	}
	mustFail := a.command().fails
	same := a.sameCommand(ctx, words, expected)
	if !same && wrote && !failed && !mustFail {
		if same, err = a.sameEffect(ctx, origin, expected); err != nil {
			return "", err
		}
	}
	// Version 1 does not mark failures. One is intended if the cluster is still as the author tested it.
	// A repeated command can fail because of what it wrote the first time.
	intended := failed == mustFail || a.Version < 2 && !a.strayed || a.repeating()
	if !same || !intended {
		a.strayed = a.strayed || wrote
		if !wrote {
			origin = 0
		}
		notice, err := a.replaceDeleted(ctx, origin, same && failed)
		if notice != "" {
			return a.on.Markdown(notice) + a.toContinue(), err
		}
		return a.stay(same, failed, wrote), err
	}
	if a.typed++; a.typed < len(a.steps[a.step].commands) {
		return a.prose(a.command().text) + a.toType(), nil
	}
	a.step = a.step + 1
	a.typed = 0
	return a.tell(ctx)
}

const offerReset = " `kuberow lesson reset` starts the lesson over."

// stay explains why the lesson has not advanced.
func (a *Attempt) stay(same, failed, wrote bool) string {
	var reason string
	switch {
	case same && failed:
		reason = "That command failed, so the lesson stays on this step. Fix the cause and try again." + offerReset
	case same:
		reason = "That command was meant to fail, so the cluster is not in the state that this step needs." + offerReset
	case wrote:
		reason = "That changed the cluster, but not in the way that this step needs." + offerReset
	}
	return a.on.Markdown(reason) + a.toContinue()
}

func (a *Attempt) toContinue() string {
	return "To continue, run this command:\n\n" + a.on.Paint(screen.Typed, a.awaited()) + "\n\n"
}

// sameCommand ignores aliases, the order of flags and other differences in spelling.
func (a *Attempt) sameCommand(ctx context.Context, words, expected []string) bool {
	// A quoted script may be typed on one line.
	fields := func(word string) []string { return strings.Fields(strings.ReplaceAll(word, "\\\n", "")) }
	sameWord := func(a, b string) bool { return slices.Equal(fields(a), fields(b)) }
	if slices.EqualFunc(words, expected, sameWord) {
		return true
	}
	got, err := cmdline.Parse(words)
	if err != nil {
		return false
	}
	if !slices.Equal(expected, a.parsedWords) {
		want, err := cmdline.Parse(expected)
		if err != nil {
			return false
		}
		a.parsedWords = expected
		a.parsed = want
	}
	return got.Satisfies(a.parsed, func(name string) string {
		if resource, err := datadir.Kind(ctx, a.Desk.Database(), name); err == nil {
			return resource.Name
		}
		return name
	})
}
