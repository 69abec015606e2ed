package screen

import (
	"context"
	"fmt"
	"io"
	"strings"
)

// Confirm asks a question, and reports whether the answer is yes. If ctx ends first, the next line of input is lost.
func Confirm(ctx context.Context, in io.Reader, out io.Writer, question string) bool {
	if _, err := fmt.Fprint(out, question, " [y/N] "); err != nil {
		return false
	}
	answer := make(chan bool, 1)
	go func() {
		line, err := Ask(in)
		answer <- err == nil && (strings.EqualFold(line, "y") || strings.EqualFold(line, "yes"))
	}()
	select {
	case yes := <-answer:
		return yes
	case <-ctx.Done():
		return false
	}
}
