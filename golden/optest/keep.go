package optest

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"

	"kuberow/internal/base/program"
)

var notInFileName = regexp.MustCompile(`[^a-z0-9]+`)

// keep copies a run's database and logs to a new directory, which is named after the fault and the suffix.
func (t *test) keep(res *result, suffix string) (err error) {
	defer res.discard()
	t.reporting.Lock()
	defer t.reporting.Unlock()
	t.keepDir = cmp.Or(t.keepDir, t.Keep)
	if t.keepDir == "" {
		t.keepDir, err = os.MkdirTemp("", "kuberow-findings-")
	} else {
		err = os.MkdirAll(t.keepDir, 0o700)
	}
	if err != nil {
		return fmt.Errorf("keep the database: %w", err)
	}
	base := filepath.Join(t.keepDir, notInFileName.ReplaceAllString(res.fault.String(), "-")+suffix)
	dir := base
	err = os.Mkdir(base, 0o700)
	for n := 2; errors.Is(err, fs.ErrExist); n++ {
		dir = fmt.Sprintf("%s.%d", base, n)
		err = os.Mkdir(dir, 0o700)
	}
	for _, name := range []string{"cluster/cluster.db", "cluster/cluster.db-wal", "operator.log", "script.log"} {
		file := filepath.Join(res.home, name)
		if _, missing := os.Stat(file); err == nil && missing == nil {
			err = copyPrivate(file, filepath.Join(dir, filepath.Base(file)))
		}
	}
	if err != nil {
		return fmt.Errorf("keep the database: %w", err)
	}
	res.kept = dir
	return nil
}

func copyPrivate(from, to string) error {
	if err := program.Copy(from, to); err != nil {
		return err
	}
	return os.Chmod(to, 0o600)
}

// discard removes a run's directory. Otherwise, it lasts until the test ends.
func (res *result) discard() {
	_ = os.RemoveAll(res.home)
	res.home = ""
}
