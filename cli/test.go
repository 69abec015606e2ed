package cli

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kuberow/api/oldest"
	"kuberow/golden/envtest"
	"kuberow/golden/optest"
)

func testCommand() *cobra.Command {
	var o optest.Options
	c := &cobra.Command{
		Use:   "test --operator COMMAND [flags] -- SCRIPT",
		Short: "Find the bugs that crashes and API errors expose in an operator",
		Long: `Run an operator and a script against private clusters: three times without faults, then with one
fault at each of the operator's writes. Report each fault that changes the end state, and an operator that never
converges, changes objects when it restarts, or lacks a permission.

The operator is a shell command that runs until it is killed. The script is a file, a command with arguments or one
quoted command line, and runs as an administrator. Each gets its own KUBECONFIG. The faults are:

` + optest.FaultHelp() + `
The exit status is 1 if there is a finding, and 2 if the test cannot run or injects none of the selected faults.`,
		Example: `  kuberow test --operator bin/manager --deploy config/default -- test.sh
  kuberow test --operator bin/manager --setup config/crd --rbac config/rbac -- test.sh
  kuberow test --operator 'python3 op.py' --only crash,stale --budget 5m -- kubectl apply -f sample.yaml
  kuberow test --operator bin/manager --only clean --golden state.yaml --update -- test.sh`,
		RunE: func(c *cobra.Command, args []string) error {
			if o.Operator == "" || c.ArgsLenAtDash() != 0 || len(args) == 0 {
				return misuse(c, "expected --operator COMMAND, then -- and a script")
			}
			o.Script = args
			o.Out = c.OutOrStdout()
			o.Progress = c.ErrOrStderr()
			o.Command = func(only string) string { return repeatTest(c.Flags(), only, args) }
			passed, err := optest.Test(c.Context(), o)
			switch {
			case c.Context().Err() != nil:
				return ExitStatus(130)
			case err != nil:
				return UsageError{err}
			case !passed:
				return ExitStatus(1)
			}
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&o.Operator, "operator", "", "Shell command that runs the operator")
	f.StringArrayVar(&o.Deploy, "deploy", nil,
		"File, directory or kustomization that deploys the operator, whose arguments, environment, service account, "+
			"volumes and webhooks it then gets (repeatable)")
	f.StringVar(&o.Container, "container", "",
		"What the operator stands for in --deploy, if there is a choice: DEPLOYMENT, CONTAINER or DEPLOYMENT/CONTAINER")
	f.StringVar(&o.InPod, "in-pod", "auto",
		"Give the operator a pod's mounts and its own loopback, on Linux: yes, host-network (only the mounts), no, "+
			"or auto (with --deploy, or if it turns out to need them)")
	f.StringVar(&o.UpgradeFrom, "upgrade-from", "",
		"Shell command that runs an older operator; report what upgrading from it deletes, recreates or rolls, "+
			"random values that it overwrites, and writes that stay rejected")
	f.StringArrayVar(&o.OldManifests, "old-manifests", nil,
		"The older operator's version of --deploy or, without that, of --setup (repeatable; default: the same)")
	f.StringArrayVar(&o.Setup, "setup", nil,
		"File, directory or kustomization to apply first, such as CRDs and webhook configurations (repeatable)")
	f.StringArrayVar(&o.RBAC, "rbac", nil,
		"File, directory or kustomization with the operator's roles (repeatable; default: those of --deploy, "+
			"or cluster-admin)")
	f.StringSliceVar(&o.Only, "only", nil,
		"Faults to inject, such as crash or crash:create:secrets:1; clean for none (default: all)")
	f.StringArrayVar(&o.Ignore, "ignore", nil,
		"Ignore 'OBJECT', 'OBJECT FIELD' or a denied or missing 'VERB RESOURCE'; * matches any text (repeatable)")
	f.DurationVar(&o.Idle, "idle", 12*time.Second,
		"How long a state must last to be final; must exceed the operator's polling interval and retry delays")
	f.DurationVar(&o.Timeout, "timeout", 2*time.Minute, "Time limit for one run, excluding most waiting for a CPU")
	f.DurationVar(&o.Budget, "budget", 0, "Start no further faults after this time (default: no limit)")
	f.IntVar(&o.Parallel, "parallel", 0, "Number of concurrent runs (default: two per CPU, at most 16)")
	f.IntVar(&o.WebhookPort, "webhook-port", 9443,
		"Port of the operator's webhooks; 0 gives each run its own, in $KUBEROW_WEBHOOK_PORT, so that runs can overlap")
	f.StringVar(&o.OldestVersion, "oldest-version", "", oldest.FlagHelp)
	f.StringVar(&o.Golden, "golden", "", "Compare the end state of the clean runs with this file")
	f.BoolVar(&o.Update, "update", false, "Rewrite the --golden file")
	addJUnitFlag(f, &o.JUnit)
	f.StringVar(&o.Keep, "keep", os.Getenv(envtest.Keep),
		"Directory for the database and logs of a clean run and of each run that went wrong (default: $"+envtest.Keep+
			", or a temporary directory without the clean run)")
	return c
}

// repeatTest returns the command line that injects only one fault.
func repeatTest(flags *pflag.FlagSet, only string, script []string) string {
	words := []string{"kuberow", "test", "--only", only}
	flags.Visit(func(f *pflag.Flag) {
		if slices.Contains([]string{"only", "budget", "update", "junit", "keep"}, f.Name) ||
			f.Name == "golden" && only != "clean" {
			return
		}
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, value := range values {
			words = append(words, "--"+f.Name, value)
		}
	})
	words = slices.Concat(words, []string{"--"}, script)
	quote := `'\''`
	if runtime.GOOS == "windows" { // PowerShell
		quote = "''"
	}
	for i, word := range words {
		if word == "" || strings.ContainsAny(word, " \t\n\"'`$\\&;|<>()[]{}*?#~!,@") {
			words[i] = fmt.Sprintf("'%s'", strings.ReplaceAll(word, "'", quote))
		}
	}
	return strings.Join(words, " ")
}
