// Package cli is kuberow's command line. Each command has a file of its own, which parses flags and arguments and
// then calls the package that does the work. root.go chooses the command and turns its error into an exit status.
package cli

import (
	"context"
	"errors"
	"fmt"
	"os/signal"
	"strings"
	"syscall"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kuberow/internal/base/errno"
	"kuberow/server"
	"kuberow/server/datadir"
)

// UsageError is a command line that cannot be understood: exit status 2.
type UsageError struct{ error }

// Usage makes a UsageError.
func Usage(format string, args ...any) error { return UsageError{fmt.Errorf(format, args...)} }

// ExitStatus is the end of a command that kuberow ran, and that has said itself what went wrong.
type ExitStatus int

// Error implements error.
func (s ExitStatus) Error() string { return fmt.Sprintf("exit status %d", int(s)) }

// All gives the commands.
func All() []*cobra.Command {
	return []*cobra.Command{
		serve(), lessonCommand(), labCommand(), kubectlCommand(), sqlCommand(), rippleCommand(), why(), history(), watchCommand(), wireCommand(), replayCommand(),
		at(), diff(), fork(), export(), snapshotCommand(), clock(), compact(), controllersCommand(), clusterCommand(), memberCommand(), raftCommand(), fail(),
		urlCommand(), testCommand(), roleCommand(), traceCommand(), importCommand(), drillCommand(), nodeCommand(), classCommand(),
		etcdCommand(), envtestCommand(), check(), downCommand(), installCommand(), sshCommand(), version(),
		diagnoseCommand(), uiCommand(), docsCommand(), stopCommand(), imageCommand(),
	}
}

func dataDir(c *cobra.Command, dir *string) {
	c.Flags().StringVar(dir, "data-dir", server.DefaultConfig().DataDir, "Data directory; the server does not have to be running")
	c.PreRun = warnAboutOtherCluster
}

// serverDir is for commands that need a server.
func serverDir(f *pflag.FlagSet, dir *string) {
	f.StringVar(dir, "data-dir", server.DefaultConfig().DataDir, "Data directory of the running server")
}

func namespaced(c *cobra.Command, namespace *string) {
	c.Flags().StringVarP(namespace, "namespace", "n", "default", "Namespace of the object")
}

// misuse returns a UsageError that points to the command's help.
func misuse(c *cobra.Command, format string, args ...any) error {
	return Usage("%w; see %s --help", fmt.Errorf(format, args...), c.CommandPath())
}

// NoArgs refuses arguments.
func NoArgs(c *cobra.Command, args []string) error {
	if len(args) > 0 {
		return misuse(c, "unexpected argument %q", args[0])
	}
	return nil
}

func noSubcommand(c *cobra.Command, args []string) error {
	if len(args) > 0 {
		return misuse(c, "unknown command %q", args[0])
	}
	return nil
}

// onlySubcommands rejects any argument, with a format that quotes it.
func onlySubcommands(format string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) > 0 {
			return Usage(format, args[0])
		}
		return nil
	}
}

func argCount(least, most int, usage string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) < least || len(args) > most {
			return UsageError{errors.New(usage)}
		}
		return nil
	}
}

type handler = func(*cobra.Command, []string) error

// withDatabase opens the cluster's database while a command runs.
func withDatabase(dir *string, run func(*cobra.Command, *sqlx.DB, []string) error) handler {
	return func(c *cobra.Command, args []string) error {
		db, err := datadir.OpenToRead(*dir)
		if err != nil {
			return err
		}
		defer db.Close()
		return run(c, db, args)
	}
}

// objectOf returns KIND/NAME for both forms that kubectl accepts: KIND/NAME and KIND NAME.
func objectOf(args []string) string { return strings.Join(args, "/") }

func oneObject(c *cobra.Command, args []string) error {
	if kind, name, _ := strings.Cut(objectOf(args), "/"); kind == "" || name == "" || strings.Contains(name, "/") {
		return misuse(c, "expected one KIND/NAME, such as pod/web-1")
	}
	return nil
}

// resourceOf is what --kind means; "" stays all of them.
func resourceOf(ctx context.Context, db *sqlx.DB, kind string) (string, error) {
	if kind == "" {
		return "", nil
	}
	r, err := datadir.Kind(ctx, db, kind)
	if err != nil {
		return "", err
	}
	return r.Name, nil
}

// cleansUpOnBrokenPipe lets a read command remove its temporary copy of an older database when its output is closed
// early, as head does.
func cleansUpOnBrokenPipe(c *cobra.Command) *cobra.Command {
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if follow, _ := c.Flags().GetBool("follow"); !follow { // a command that follows needs the signal to stop it
			signal.Ignore(syscall.SIGPIPE)
		}
		err := run(c, args)
		if errno.BrokenPipe(err) {
			return ExitStatus(128 + syscall.SIGPIPE)
		}
		return err
	}
	return c
}
