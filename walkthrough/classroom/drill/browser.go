package drill

import (
	"fmt"
	"strings"

	"kuberow/internal/base/screen"
)

// The page of a class has buttons for the drill's commands, and a pane that is too narrow for two columns.

const browserCommands = "**Check** sends a request now. `kuberow diagnose` looks for the cause, and counts as a " +
	"hint. With **Solution**, you give up and see what broke."

const unwrapped = 1000 // columns; the browser wraps the lines

// browserReview shows the writes of one fault above the student's.
func browserReview(on screen.Screen, n int, i *incident, fix []string) string {
	return browserFault(on, n, i) + browserChanges(on, "Your fix", fix)
}

func browserFault(on screen.Screen, n int, i *incident) string {
	title := on.Markdown(fmt.Sprintf("## Fault %d\n\n%s", n+1, i.Cause))
	return title + browserChanges(on, "What broke it", listChanges(i.changes, unwrapped))
}

func browserChanges(on screen.Screen, title string, lines []string) string {
	return on.Markdown("**" + title + "**\n\n~~~~wrap\n" + strings.Join(lines, "\n") + "\n~~~~")
}

// browserSolution gives each command its own block, which the student can click.
func browserSolution(on screen.Screen, i *incident) string {
	var b strings.Builder
	for _, command := range i.solution() {
		b.WriteString(on.Markdown("~~~~sh\n" + command + "\n~~~~"))
	}
	return b.String()
}
