package datadir

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
)

// KeepVariable names the directory in which temporary clusters leave a copy of their database.
const KeepVariable = "KUBEROW_KEEP"

// Keep copies the database of a temporary data directory if KeepVariable is set. The copy is named after the working
// directory, which under go test is the package.
func Keep(dir string, stderr io.Writer) error {
	into := os.Getenv(KeepVariable)
	if into == "" {
		return nil
	}
	tests, err := os.Getwd()
	if err == nil {
		err = os.MkdirAll(into, 0o700)
	}
	if err != nil {
		return fmt.Errorf("keep the database: %w", err)
	}
	for n := 1; ; n++ {
		kept := filepath.Join(into, filepath.Base(tests)+"-"+strconv.Itoa(n))
		err := os.Mkdir(kept, 0o700)
		if errors.Is(err, os.ErrExist) {
			continue
		}
		if err == nil {
			err = Ignore(kept)
		}
		if err == nil {
			err = Copy(context.Background(), dir, kept)
		}
		if err != nil {
			return fmt.Errorf("keep the database in %s: %w", kept, err)
		}
		_, _ = fmt.Fprintf(stderr, "kuberow: saved the database; inspect it with kuberow ripple --data-dir %s\n", kept)
		return nil
	}
}
