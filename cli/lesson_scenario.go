package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/spf13/cobra"

	"kuberow/internal/base/archive"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/lesson"
	"kuberow/walkthrough/classroom/scenario"
	"kuberow/walkthrough/classroom/scenario/format"
)

// findLessonOrScenarios returns one of the two. A source that is neither gets the error for a lesson.
func findLessonOrScenarios(
	ctx context.Context, all []*lesson.Lesson, arg string, load lessonLoader,
) (*lesson.Lesson, *format.Source, error) {
	if _, dir := format.Split(arg); dir != "." {
		source, err := format.Open(ctx, arg)
		return nil, source, err
	}
	ctx = archive.DownloadOnce(ctx)
	l, err := findLesson(ctx, all, arg, load)
	if !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, archive.ErrTooLarge) {
		return l, nil, err
	}
	switch source, notScenarios := format.Open(ctx, arg); {
	case notScenarios == nil:
		return nil, source, nil
	case errors.Is(notScenarios, archive.ErrCollectionTooLarge): // it may be either, so name the larger limit
		return nil, nil, fmt.Errorf("%w; check that this is the right folder", notScenarios)
	}
	return nil, nil, err
}

// openScenarios runs a scenario, or lists a course.
func openScenarios(c *cobra.Command, source *format.Source, o scenario.Options) error {
	if !source.IsScenario() {
		return listScenarios(c, source)
	}
	s, err := source.Scenario(source.Dir)
	if err != nil {
		return err
	}
	return scenario.Run(c.Context(), s, o)
}

func listScenarios(c *cobra.Command, source *format.Source) error {
	rows := []screen.Row{{Forms: [][]string{{"PATH", "TITLE"}}}}
	var mistakes []error
	for _, entry := range source.List() {
		if entry.Err != nil {
			mistakes = append(mistakes, entry.Err)
		} else {
			rows = append(rows, screen.Row{Forms: [][]string{{entry.Dir, entry.Title}}})
		}
	}
	if len(rows) > 1 {
		mistakes = append(mistakes, screen.Table(c.OutOrStdout(), 0, rows)) // a shortened path could not be copied
		example := screen.QuotePath(strings.TrimSuffix(archive.Redact(source.From), "/") + "#" + rows[1].Forms[0][0])
		fmt.Fprintf(c.OutOrStdout(), "\nTo open one, add its path:\n  kuberow lesson %s\n", screen.Plain(example))
	}
	return errors.Join(mistakes...)
}

// testScenarios tests every scenario in a source, even after one has failed.
func testScenarios(c *cobra.Command, source *format.Source, verbose bool) error {
	var failures []error
	for _, entry := range source.List() {
		if err := c.Context().Err(); err != nil {
			return err
		}
		failures = append(failures, testScenario(c, source, entry, verbose))
	}
	return errors.Join(failures...)
}

func testScenario(c *cobra.Command, source *format.Source, entry format.Entry, verbose bool) error {
	if entry.Err != nil {
		return entry.Err
	}
	s, err := source.Scenario(entry.Dir)
	if err != nil {
		return err
	}
	if err := scenario.Test(c.Context(), s, verbose, c.OutOrStdout()); err != nil {
		return fmt.Errorf("%s: %w", s.Name, err)
	}
	return nil
}

// submissionName returns the name under which the work for a lesson or scenario is kept.
func submissionName(ctx context.Context, arg string) (string, error) {
	all, err := lesson.All()
	if err != nil {
		return "", err
	}
	l, source, err := findLessonOrScenarios(archive.AllowOffline(ctx), all, arg, loadWithTrust(true)) // nothing runs
	if err != nil {
		return "", err
	}
	if l != nil {
		return l.Rubric().Name, nil
	}
	s, err := source.Scenario(source.Dir)
	if err != nil {
		return "", err
	}
	return scenario.Rubric(s).Name, nil
}
