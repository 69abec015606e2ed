package optest

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	errPortInUse = errors.New("the operator's port is in use")
	portInUse    = regexp.MustCompile(`(?i)address already in use|EADDRINUSE|only one usage of each socket address`)
)

// portClash returns errPortInUse if a log reports a clash anywhere after an offset. A stack trace of any length may
// follow the message.
func portClash(log string, offset int64) error {
	f, err := os.Open(log)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err := f.Seek(offset, io.SeekStart); err != nil {
		return err
	}
	lines := bufio.NewReader(f)
	for err == nil {
		var line string
		line, err = lines.ReadString('\n')
		if !portInUse.MatchString(line) {
			continue
		}
		shown := tail(log)
		if !slices.ContainsFunc(shown, portInUse.MatchString) {
			clash := fmt.Sprintf("%s: %.500s", filepath.Base(log), strings.TrimSpace(line))
			shown = append([]string{clash, "..."}, shown...)
		}
		return fmt.Errorf("%w:\n  %s", errPortInUse, strings.Join(shown, "\n  "))
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}
