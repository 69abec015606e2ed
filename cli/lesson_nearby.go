package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/lesson"
)

// withOpenLessons adds to the error for a missing cluster how to reach those of open lessons.
func withOpenLessons(err error) error {
	var commands []string
	for _, dir := range lesson.OpenDataDirs() {
		commands = append(commands, setVariable("KUBEROW_DATA_DIR", dir))
	}
	if len(commands) == 0 {
		return err
	}
	return fmt.Errorf("%w\nTo use a lesson that is open in another terminal, run:\n  %s",
		err, strings.Join(commands, "\nor:\n  "))
}

// dirToShow returns the default data directory or, if that has no cluster, the one of the only open lesson.
// Only the web UI makes this choice for the user, because it cannot write.
func dirToShow(ctx context.Context, dir string, log io.Writer) string {
	open := lesson.OpenDataDirs()
	if _, err := os.Stat(databaseIn(ctx, dir)); errors.Is(err, os.ErrNotExist) {
		if len(open) == 1 {
			return open[0]
		}
		return dir
	}
	for _, other := range open {
		_, _ = fmt.Fprintf(log, "kuberow: to see the open lesson instead, run kuberow ui %s\n", screen.QuotePath(other))
	}
	return dir
}
