package agent

import (
	"errors"
	"io/fs"
	"syscall"
)

var (
	// ErrUnavailable means that a request got no response.
	ErrUnavailable = errors.New("lost the connection to the agent")
	// ErrNoAccess means that a container has exited, or that the engine does not let the agent enter it.
	ErrNoAccess = errors.New("the agent cannot enter the container")
)

// errorKinds are the errors that errors.Is recognizes across a session. They travel by name, because error numbers
// differ between operating systems.
var errorKinds = []struct {
	name string
	err  error
}{
	{"no-access", ErrNoAccess},
	{"not-exist", fs.ErrNotExist},
	{"refused", syscall.ECONNREFUSED},
}

// Error is an error from the other end of a session.
type Error struct{ Message, Kind string }

func newError(err error) *Error {
	for _, kind := range errorKinds {
		if errors.Is(err, kind.err) {
			return &Error{err.Error(), kind.name}
		}
	}
	return &Error{Message: err.Error()}
}

func (e *Error) Error() string { return e.Message }

func (e *Error) Unwrap() error {
	for _, kind := range errorKinds {
		if kind.name == e.Kind {
			return kind.err
		}
	}
	return nil
}
