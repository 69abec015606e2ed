package cli

import (
	"context"
	"errors"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"kuberow/walkthrough/classroom/drill"
	"kuberow/walkthrough/classroom/play"
)

// drillSeed allows only characters that need no quoting in a command line or a shell prompt.
// It takes 600 KB once compiled, so only this command compiles it.
const drillSeed = `^[\pL\pN][\pL\pN._-]{0,31}$`

func drillCommand() *cobra.Command {
	var o drill.Options
	c := &cobra.Command{
		Use:   "drill [NUMBER]",
		Short: "Practice troubleshooting on a broken application",
		Long: `Start a small web shop on a private cluster, break it in one to three ways, and
open a shell in which you repair it. When requests succeed again, the drill
shows each write that broke the shop beside your fix.

With --level admin, the cluster itself is broken: a kubelet, the control plane
or DNS. You repair it with kubectl and kuberow ssh.

The same seed gives everyone the same drill. NUMBER is short for --seed NUMBER.
Drills need no Docker, kubectl or network, and do not touch your other clusters.`,
		Example: "  kuberow drill\n  kuberow drill --faults 1\n  kuberow drill --seed week-3\n" +
			"  kuberow drill --level admin",
		Args: func(c *cobra.Command, args []string) error { return parseDrillArgs(c, args, &o) },
		RunE: func(c *cobra.Command, _ []string) error {
			if play.Inside() {
				nested := unlessHosted(Usage("type exit to leave this shell before starting a drill"))
				if o != (drill.Options{}) {
					return nested
				}
				return send(c, play.Request{Exercise: play.Drill, Action: play.Task}, nested)
			}
			err := drill.Run(c.Context(), o)
			if errors.Is(err, context.Canceled) {
				return errors.New("the drill was interrupted")
			}
			return err
		},
	}
	c.Flags().StringVar(&o.Seed, "seed", "", "Number or word that selects the faults (default: random)")
	c.Flags().IntVar(&o.Faults, "faults", 0, "Number of faults, from 1 to 3 (default: set by the seed)")
	levelFlag(c, &o)
	c.AddCommand(control(play.Drill, play.Check, "Send requests, and exit with 1 if one fails"),
		submitCommand(play.Drill, "SEED"),
		control(play.Drill, play.Hint, "Show the next hint"),
		control(play.Drill, play.Solution, "Give up, and show the faults and their fixes", "give-up"))
	return c
}

// drillLevel is the value of --level.
type drillLevel struct{ *drill.Options }

func levelFlag(c *cobra.Command, o *drill.Options) {
	c.Flags().Var(drillLevel{o}, "level", "What is broken: app (the shop's objects) or admin (the cluster)")
}

func (l drillLevel) Type() string { return "string" }

func (l drillLevel) String() string {
	if l.Admin {
		return "admin"
	}
	return "app"
}

func (l drillLevel) Set(value string) error {
	if l.Admin = value == "admin"; !l.Admin && value != "app" {
		return errors.New("use app or admin")
	}
	return nil
}

func parseDrillArgs(c *cobra.Command, args []string, o *drill.Options) error {
	seeded := c.Flags().Changed("seed")
	if len(args) > 0 {
		if strings.Trim(args[0], "0123456789") != "" {
			return misuse(c, "unknown command %q; to use a word as the seed, pass --seed", args[0])
		}
		if seeded || len(args) > 1 {
			return misuse(c, "expected only one seed")
		}
		o.Seed = args[0]
		seeded = true
	}
	if seeded && !regexp.MustCompile(drillSeed).MatchString(o.Seed) {
		return Usage("invalid seed %q: use up to 32 letters, digits, dots, hyphens and underscores, "+
			"starting with a letter or digit", o.Seed)
	}
	if c.Flags().Changed("faults") && (o.Faults < 1 || o.Faults > drill.MaxFaults) {
		return Usage("--faults must be from 1 to %d, got %d", drill.MaxFaults, o.Faults)
	}
	return nil
}
