// Package problem lets any part of the hub choose the HTTP status of an error.
package problem

import "net/http"

// Error is a failure that the hub reports with a status other than 400.
type Error struct {
	Status int
	Text   string
}

// New returns an error with an HTTP status.
func New(status int, text string) Error { return Error{status, text} }

// Error returns the text for the user.
func (e Error) Error() string { return e.Text }

// The failures that several packages report.
var (
	ErrNotFound     = New(http.StatusNotFound, "not found; reload the page")
	ErrShuttingDown = New(http.StatusServiceUnavailable, "the class is shutting down")
)
