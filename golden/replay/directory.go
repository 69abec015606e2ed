package replay

import (
	"context"
	"fmt"
	"strings"
)

// After a cd that has failed, the later lines would run in the wrong directory, and could damage its files.

const (
	noteDirectory    = `kuberow_dir=${PWD-}`
	compareDirectory = `case ${PWD-} in "$kuberow_dir") kuberow_result=stayed;; esac; ` +
		`case $kuberow_dir in "$kuberow_start") ;; *) kuberow_result="$kuberow_result moved";; esac`
)

// explainDirectory is for a failed line that calls cd. It returns "" if the line has changed the directory.
func (s *session) explainDirectory(ctx context.Context) (advice string, err error) {
	result, err := s.shell.ask(ctx, compareDirectory)
	if err != nil {
		return "", fmt.Errorf("check the shell's directory: %w", err)
	}
	if !strings.Contains(result, "stayed") {
		return "", nil
	}
	advice = "\nIt left the directory unchanged, so the later lines might run in the wrong one."
	if strings.Contains(result, "moved") {
		advice += "\nA cd lasts, and an earlier line has changed the directory. To limit it, write (cd DIR && COMMAND)."
	}
	return advice, nil
}
