package play

import "context"

// Host shows an exercise's text outside its terminal, as the page of a class does.
type Host struct {
	// Opened is called for each cluster that has started, including the copies that checks use.
	Opened func(*Desk)
	// Terminal is called before each shell starts, and returns the handlers to use. ctx ends with that shell.
	Terminal func(ctx context.Context, d *Desk, t Terminal) Actions
}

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
