// Package commands keeps the released import path of kuberow's command line, which is in internal/cli.
package commands

import (
	"os"

	"github.com/spf13/cobra"

	"kuberow/internal/cli"
)

// UsageError is [cli.UsageError].
type UsageError = cli.UsageError

// Usage calls [cli.Usage].
func Usage(format string, args ...any) error { return cli.Usage(format, args...) }

// ExitStatus is [cli.ExitStatus].
type ExitStatus = cli.ExitStatus

// All calls [cli.All].
func All() []*cobra.Command { return cli.All() }

// NoArgs calls [cli.NoArgs].
func NoArgs(c *cobra.Command, args []string) error { return cli.NoArgs(c, args) }

// Kubectl calls [cli.Kubectl].
func Kubectl(args []string) int { return cli.Kubectl(args, cli.StandardStreams()) }

// Names is a copy of [cli.Names].
var Names = cli.Names

// Called calls [cli.Called].
func Called() string { return cli.Called() }

// Main calls [cli.Run], and exits.
func Main(own ...*cobra.Command) { os.Exit(cli.Run(os.Args, cli.StandardStreams(), own...)) }

// SQLite3 calls [cli.SQLite3].
func SQLite3() *cobra.Command { return cli.SQLite3() }
