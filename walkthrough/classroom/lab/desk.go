package lab

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
)

// At a desk: the start of a lab is played, one kubectl command a line, before the student's terminal opens. Its last row marks
// the beginning: what is newer the student caused.

// begin plays the start.
func (a *attempt) begin(ctx context.Context, d *play.Desk) error {
	if err := a.setUp(ctx, d, typeLine); err != nil {
		return err
	}
	return a.writeMarker(ctx, d)
}

func (a *attempt) setUp(ctx context.Context, d *play.Desk, by Typing) error {
	var lines []string
	files := a.starterFiles() // the originals, even if the student has edited them before a reset
	if a.files["setup.yaml"] != nil {
		lines, files = append(lines, "kubectl apply -f setup.yaml"), append(files, "setup.yaml")
	}
	lines = append(lines, a.story()...)
	return a.within(d, files, func() error { return a.typeAll(ctx, d, lines, by) })
}

// typeAll types line after line, with the student's names in them. One that begins with ! must fail, as in a shell.
func (a *attempt) typeAll(ctx context.Context, d *play.Desk, lines []string, by Typing) error {
	for _, line := range lines {
		line = a.names.ReplaceContext(ctx, line)
		if err := a.names.Err(); err != nil {
			return err
		}
		line, fails := strings.CutPrefix(line, "! ")
		err := by(ctx, d, line)
		if fails && err == nil {
			err = fmt.Errorf("%s\nsucceeded, but was expected to fail", screen.Escape(line))
		} else if fails && !errors.Is(err, play.ErrRestricted) {
			err = ctx.Err()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// typeLine runs a line as a process.
func typeLine(ctx context.Context, d *play.Desk, line string) error {
	output, status, err := d.Type(ctx, line)
	if err == nil && status != 0 {
		err = errors.New(screen.Escape(line + "\n" + output))
	}
	return err
}

// within does something while files of the lab lie on the desk, with the student's names in them.
func (a *attempt) within(d *play.Desk, files []string, do func() error) (err error) {
	for _, file := range files {
		target, contents, failed := a.place(d.Dir(), file)
		if failed != nil {
			return fmt.Errorf("write %s: %w", file, failed)
		}
		restore, failed := borrowPath(target, contents)
		if failed != nil {
			return fmt.Errorf("write %s: %w", file, failed)
		}
		defer func() { err = errors.Join(err, restore()) }()
	}
	return do()
}
