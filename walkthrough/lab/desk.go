package lab

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"kuberow/walkthrough/internal/escape"
	"kuberow/walkthrough/play"
)

// At a desk: the start of a lab is played, one kubectl command a line, before the student's terminal opens. Its last row marks
// the beginning: what is newer the student caused.

// begin plays the start.
func (a *attempt) begin(ctx context.Context, d *play.Desk) error {
	var lines []string
	if a.files["setup.yaml"] != nil {
		lines = append(lines, "kubectl apply -f setup.yaml")
	}
	if err := a.within(d, "setup.yaml", func() error { return a.typeAll(ctx, d, append(lines, a.story()...), typeLine) }); err != nil {
		return err
	}
	return typeLine(ctx, d, fmt.Sprintf("kubectl create configmap lab -n kube-public --from-literal=lab=%s --from-literal=student=%s", a.Name, a.student))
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
			err = fmt.Errorf("%s\nsucceeded, but was expected to fail", escape.Text(line))
		} else if fails {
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
		err = errors.New(escape.Text(line + "\n" + output))
	}
	return err
}

// within does something while files of the lab lie on the desk, with the student's names in them.
func (a *attempt) within(d *play.Desk, pattern string, do func() error) (err error) {
	for name, text := range a.files {
		if ok, _ := filepath.Match(pattern, name); ok {
			restore, failed := borrowPath(filepath.Join(d.Dir(), filepath.Base(name)), a.names.Replace(string(text)))
			if failed != nil {
				return fmt.Errorf("write lab file: %w", failed)
			}
			defer func() { err = errors.Join(err, restore()) }()
		}
	}
	return do()
}
