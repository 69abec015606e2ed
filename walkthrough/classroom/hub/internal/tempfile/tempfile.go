// Package tempfile passes stored bytes to functions that read a path.
package tempfile

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
)

// With calls use with the path of a temporary file.
func With(name string, data []byte, use func(path string) error) error {
	dir, err := os.MkdirTemp("", "kuberow-class-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, data, 0o600); err != nil {
		return err
	}
	if err := use(path); err != nil { // the directory means nothing to the teacher
		return errors.New(strings.ReplaceAll(err.Error(), dir+string(filepath.Separator), ""))
	}
	return nil
}
