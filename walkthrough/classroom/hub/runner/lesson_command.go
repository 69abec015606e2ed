package runner

import (
	"context"
	"regexp"
	"strings"

	"kuberow/walkthrough/classroom/play"
)

var opensLesson = regexp.MustCompile(`^kuberow lesson( \d+| next| --\w+)*$`)

// explainLessonCommand responds to kuberow lesson in another exercise's shell, where it would do nothing.
func explainLessonCommand(actions play.Actions) {
	ran := actions[play.Ran]
	actions[play.Ran] = func(ctx context.Context, r play.Request) play.Reply {
		if opensLesson.MatchString(strings.Join(r.Words, " ")) {
			return play.Reply{Text: "To open a lesson, or to practice one that has closed, " +
				"choose Course at the top of the page.\n"}
		}
		if ran == nil {
			return play.Reply{}
		}
		return ran(ctx, r)
	}
}
