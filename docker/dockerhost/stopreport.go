package dockerhost

import (
	"fmt"
	"io"
	"log/slog"
	"strings"
	"time"

	"kuberow/internal/base/screen"
)

// PrintStops returns options that print progress for a command's user.
func PrintStops(out io.Writer) StopOptions {
	return StopOptions{
		Waiting: func(names []string, left time.Duration) {
			fmt.Fprintf(out, "Waiting up to %s for %s to stop\n", left, abbreviate(names))
		},
		Killed: func(name string, grace time.Duration) {
			fmt.Fprintf(out, "Killed %s, which did not stop within %s\n", screen.Plain(name), grace)
		},
	}
}

// LogStops returns options that write progress to a server's log.
func LogStops(log *slog.Logger) StopOptions {
	report := log.Info
	return StopOptions{
		Waiting: func(names []string, left time.Duration) {
			report("waiting for containers to stop", "containers", abbreviate(names), "timeout", left)
			report = log.Warn // a long wait has to show at the default log level
		},
		Killed: func(name string, grace time.Duration) {
			log.Warn("killed a container that did not stop within its grace period", "container", name, "grace", grace)
		},
	}
}

func abbreviate(names []string) string {
	const shown = 3
	text := screen.Plain(strings.Join(names[:min(shown, len(names))], ", "))
	if len(names) > shown {
		text += fmt.Sprintf(" and %d more", len(names)-shown)
	}
	return text
}
