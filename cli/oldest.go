package cli

import (
	"fmt"
	"io"
	"os/exec"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kuberow/api/oldest"
	"kuberow/golden/envtest"
	"kuberow/golden/optest"
	"kuberow/internal/base/screen"
)

// suiteCheck is kuberow envtest --oldest-version.
type suiteCheck struct {
	version string
	ignore  []string
}

func (s *suiteCheck) addFlags(f *pflag.FlagSet) {
	f.StringVar(&s.version, "oldest-version", "", oldest.FlagHelp)
	f.StringArrayVar(&s.ignore, "ignore", nil,
		"Ignore findings about 'OBJECT', 'OBJECT FIELD' or 'VERB RESOURCE'; * matches any text (repeatable)")
}

func (s *suiteCheck) run(c *cobra.Command, args []string) error {
	if s.version == "" || c.ArgsLenAtDash() != 0 || len(args) == 0 {
		return misuse(c, "expected --oldest-version VERSION, then -- and the command that runs the suite")
	}
	version, err := oldest.Parse(s.version)
	if err != nil {
		return UsageError{err}
	}
	suite := exec.Command(args[0], args[1:]...)
	suite.Stdin = c.InOrStdin()
	suite.Stdout = c.OutOrStdout()
	suite.Stderr = c.ErrOrStderr()
	report, err := envtest.CheckSuite(c.Context(), version, suite)
	if c.Context().Err() != nil {
		return ExitStatus(130)
	}
	if err != nil {
		return UsageError{err}
	}
	lines := oldest.Summarize(report.Findings, optest.Matcher(s.ignore))
	printTooNew(c.ErrOrStderr(), "kuberow: ", version.String(), lines)
	switch {
	case report.Failure != nil:
		return ExitStatus(max(report.Failure.ExitCode(), 1))
	case report.Servers == 0:
		return Usage("nothing was checked, because %s did not start kuberow's kube-apiserver; "+
			"make sure that it does not set KUBEBUILDER_ASSETS itself or reuse cached results", args[0])
	case len(lines) > 0:
		return ExitStatus(1)
	}
	fmt.Fprintf(c.ErrOrStderr(), "kuberow: found no use of a feature that Kubernetes %s lacks\n", version)
	return nil
}

// printTooNew prints the findings of --oldest-version, if there are any.
func printTooNew(out io.Writer, prefix, version string, lines []string) {
	if len(lines) > 0 {
		fmt.Fprintf(out, "%sKubernetes %s lacks or disables what is in use:\n", prefix, version)
	}
	for _, line := range lines {
		fmt.Fprintln(out, "    "+screen.Plain(line))
	}
}
