package play

import (
	"context"
	"os"
	"os/exec"
)

// Host shows an exercise's text outside its terminal, as the page of a class does.
type Host struct {
	// Opened is called for each cluster that has started, including the copies that checks use.
	Opened func(*Desk)
	// Terminal is called before each shell starts, and returns the handlers to use. ctx ends with that shell.
	Terminal func(ctx context.Context, d *Desk, t Terminal) Actions
	// Shell, if set, is called after Terminal. Until ctx ends, another returns a further shell of the same session.
	Shell func(ctx context.Context, another func() *exec.Cmd)
}

// hostedVariable is set in the shells of an exercise that has a [Host].
const hostedVariable = "KUBEROW_HOSTED"

// InsideHosted reports whether this process was started from the shell of an exercise that has a [Host].
func InsideHosted() bool { return os.Getenv(hostedVariable) != "" }

type hostKey struct{}

// WithHost returns a context in which exercises leave their text to h.
func WithHost(ctx context.Context, h *Host) context.Context {
	return context.WithValue(ctx, hostKey{}, h)
}

// Hosted reports whether ctx has a [Host].
func Hosted(ctx context.Context) bool { return hostOf(ctx) != nil }

func hostOf(ctx context.Context) *Host {
	h, _ := ctx.Value(hostKey{}).(*Host)
	return h
}
