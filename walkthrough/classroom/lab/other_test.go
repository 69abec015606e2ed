//go:build !linux

package lab_test

import (
	"context"
	"testing"

	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play"
)

// hand does without a terminal.
func hand(*testing.T) lab.Typing {
	return func(ctx context.Context, d *play.Desk, line string) error {
		_, _, err := d.Type(ctx, line)
		return err
	}
}
