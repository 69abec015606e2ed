//go:build !linux

package workspace

import (
	"errors"
	"io"
	"net/http"
)

// Serve runs only in a Linux container.
func Serve(io.Reader, io.Writer) error {
	return errors.New("only kuberow class serve can run this command")
}

func (*SecondTerminal) start() (http.Handler, error) { return nil, errors.ErrUnsupported }
