package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"kuberow/cli/internal/sshcmd"
	"kuberow/internal/model/nodeos"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/scenario/format"
)

// In a scenario, the program kuberow on a node passes its arguments to this process, on the host. The scenario can
// call it too, as from .bashrc, so only commands that stay within the cluster are allowed.

var (
	nodeTools   = strings.Fields("clock diagnose diff history image ripple sql trace why")
	nodeActions = strings.Fields("check hint next reset solution")
)

const (
	nodeToolLimit     = time.Minute
	maxNodeToolOutput = 1 << 20
)

// runNodeShell is the student's shell in a scenario.
func runNodeShell(c *cobra.Command) error {
	config, err := configOf(os.Getenv("KUBEROW_DATA_DIR"), "kuberow lesson")
	if err != nil {
		return err
	}
	var oneAtATime sync.Mutex
	session := nodeos.Session{Kuberow: func(ctx context.Context, args []string) ([]byte, int) {
		oneAtATime.Lock()
		defer oneAtATime.Unlock()
		return runFromNode(ctx, args)
	}}
	_, err = sshcmd.RunSession(c, config, format.ControlPlane, session)
	if c.Context().Err() == nil {
		return err
	}
	return nil // the scenario closed this shell
}

func runFromNode(ctx context.Context, args []string) (output []byte, status int) {
	var out nodeOutput
	if err := allowFromNode(args); err != nil {
		status = statusOf(UsageError{err}, &out)
		return out, status
	}
	if args[0] != "lesson" { // whose scripts have their own limits
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, nodeToolLimit)
		defer cancel()
	}
	streams := Streams{In: strings.NewReader(""), Out: &out, ErrOut: &out}
	status = execute(ctx, append([]string{"kuberow"}, args...), streams)
	return out, status
}

func allowFromNode(args []string) error {
	switch {
	case len(args) > 0 && args[0] == "lesson":
		return allowLessonFromNode(args[1:])
	case len(args) > 0 && args[0] == "url": // which events recommend
		return errors.New("a scenario opens no ports on your machine; use curl here, with the address from kubectl get")
	case len(args) == 0 || !slices.Contains(nodeTools, args[0]):
		return fmt.Errorf("in a scenario, the commands are lesson, %s", strings.Join(nodeTools, ", "))
	case slices.Contains(args, "-f") || slices.Contains(args, "--follow"):
		return errors.New("--follow does not work in a scenario's shell")
	case len(args) == 2 && args[1] == "--help":
		return nil
	}
	return play.Confine(append([]string{"kuberow"}, args...))
}

func allowLessonFromNode(args []string) error {
	if len(args) == 0 || len(args) == 1 && slices.Contains(nodeActions, args[0]) {
		return nil
	}
	hasName := len(args) == 3 && args[1] == "--student" || len(args) == 2 && strings.HasPrefix(args[1], "--student=")
	hubKnowsName := len(args) == 1 && play.InsideHosted()
	if args[0] == "submit" && (hasName || hubKnowsName) {
		return nil
	}
	return fmt.Errorf("in a scenario, kuberow lesson accepts %s or submit --student NAME",
		strings.Join(nodeActions, ", "))
}

// nodeOutput collects what a command prints, up to a limit.
type nodeOutput []byte

func (o *nodeOutput) Write(data []byte) (int, error) {
	const notice = "\nkuberow: the rest of the output is omitted\n"
	room := maxNodeToolOutput - len(*o)
	if len(data) <= room {
		*o = append(*o, data...)
		return len(data), nil
	}
	if room >= 0 {
		*o = append(append(*o, data[:room]...), notice...)
	}
	return max(0, room), errors.New("too much output")
}
