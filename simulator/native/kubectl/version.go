package kubectl

import (
	"encoding/json"
	"fmt"
	"io"
	"runtime"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/rest"
	baseversion "k8s.io/component-base/version"
	cmdutil "k8s.io/kubectl/pkg/cmd/util"
	cmdversion "k8s.io/kubectl/pkg/cmd/version"
	"sigs.k8s.io/yaml"
)

// SupplyVersion gives kubectl its version in a binary that was built without the Makefile's linker flags.
// Upstream has no way to set the version at run time, and kubectl version fails on the placeholder.
func SupplyVersion(kubectl *cobra.Command, flags *genericclioptions.ConfigFlags, version string) {
	client := baseversion.Get()
	if !strings.HasPrefix(client.GitVersion, "v0.0.0") {
		return
	}
	client.GitVersion, _, _ = strings.Cut(version, "+")
	client.Major, client.Minor, _ = strings.Cut(baseversion.DefaultKubeBinaryVersion, ".")
	client.GitCommit = ""

	agent := fmt.Sprintf("kubectl/%s (%s/%s) kubernetes/unknown", client.GitVersion, runtime.GOOS, runtime.GOARCH)
	addHeaders := flags.WrapConfigFn
	flags.WrapConfigFn = func(config *rest.Config) *rest.Config {
		config = addHeaders(config)
		config.UserAgent = agent
		return config
	}

	command, _, err := kubectl.Find([]string{"version"})
	cmdutil.CheckErr(err)
	command.Run = func(c *cobra.Command, args []string) {
		cmdutil.CheckErr(cobra.NoArgs(c, args))
		versions := cmdversion.Version{ClientVersion: &client}
		versions.KustomizeVersion, _ = cmdversion.GetKustomizeModVersion()
		var serverErr error
		if !cmdutil.GetFlagBool(c, "client") {
			discovery, err := flags.ToDiscoveryClient()
			cmdutil.CheckErr(err)
			versions.ServerVersion, serverErr = discovery.ServerVersion()
		}
		cmdutil.CheckErr(printKubectlVersion(c.OutOrStdout(), versions, cmdutil.GetFlagString(c, "output")))
		cmdutil.CheckErr(serverErr)
	}
}

func printKubectlVersion(out io.Writer, v cmdversion.Version, format string) (err error) {
	var text []byte
	switch format {
	case "json":
		text, err = json.MarshalIndent(v, "", "  ")
	case "yaml":
		text, err = yaml.Marshal(v)
	case "":
		text = fmt.Appendf(nil, "Client Version: %s\nKustomize Version: %s", v.ClientVersion, v.KustomizeVersion)
		if v.ServerVersion != nil {
			text = fmt.Appendf(text, "\nServer Version: %s", v.ServerVersion)
		}
	default:
		err = fmt.Errorf("unknown output format %q: use json or yaml", format)
	}
	if err == nil {
		_, err = fmt.Fprintf(out, "%s\n", text)
	}
	return err
}
