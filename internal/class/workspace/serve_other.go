//go:build !linux

package workspace

import (
	"errors"
	"io"
)

// Serve runs only in a Linux container.
func Serve(io.Reader, io.Writer) error {
	return errors.New("only kuberow class serve can run this command")
}
