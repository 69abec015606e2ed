package envtest

import (
	"fmt"
	"log/slog"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"kuberow/api/kinds/builtin"
	"kuberow/internal/base/version"
	"kuberow/server"
)

const defaultsApply = "the v" + version.Release + " defaults apply"

// Controllers names the controllers that act, in the syntax of --controllers: without it none does, as next to a genuine kube-apiserver.
const Controllers = "KUBEROW_CONTROLLERS"

// moot are flags of kube-apiserver that have nothing to change here, whatever they say: the store is in this process, there is no cache of watches, no proxy.
var moot = []string{
	"allow-privileged", "default-watch-cache-size", "enable-aggregator-routing", "enable-garbage-collector",
	"endpoint-reconciler-type", "etcd-compaction-interval", "etcd-count-metric-poll-period", "etcd-prefix", "logging-format",
	"storage-backend", "storage-media-type", "vmodule", "watch-cache", "watch-cache-sizes",
}

// APIServer is what the binary does when it is called kube-apiserver.
func APIServer(args []string) *cobra.Command {
	config := server.DefaultConfig()
	config.ContainerRuntime, config.Controllers = "simulated", []string{"-*"}
	config.PodSimulation, config.NoHints = server.SimulateReady, true
	if wish := os.Getenv(Controllers); wish != "" {
		config.Controllers = strings.Split(wish, ",")
	}
	// For suites that cannot pass flags.
	config.RecordRequests, _ = strconv.ParseBool(os.Getenv("KUBEROW_RECORD_REQUESTS"))
	config.FaultInjection, _ = strconv.ParseBool(os.Getenv("KUBEROW_FAULT_INJECTION"))
	config.OldestVersion = os.Getenv(oldestVariable)
	var etcds []string
	var gates, apis map[string]string
	var level int
	c := &cobra.Command{
		Use: "kube-apiserver", Short: "Run kuberow as kube-apiserver for envtest suites",
		Long: `Run kuberow as kube-apiserver for envtest suites. It requires kuberow's etcd.
No controllers run unless the environment variable ` + Controllers + ` lists them;
'*' runs a full cluster with virtual nodes.`,
		SilenceUsage: true, SilenceErrors: true,
		RunE: func(c *cobra.Command, _ []string) error {
			ctx, stop := server.WhileParentLives(c.Context())
			defer stop()
			lent, err := borrow(ctx, onLoopback(etcds))
			if err != nil {
				return err
			}
			config.DataDir, config.UnsafeNoFsync, config.ListenClientURLs = lent.DataDir, lent.NoFsync, lent.URLs
			if !slices.Contains(config.EnableAdmissionPlugins, "NodeRestriction") { // which kube-apiserver has off, and kuberow on
				config.DisableAdmissionPlugins = append(config.DisableAdmissionPlugins, "NodeRestriction")
			}
			if os.Getenv(Controllers) != "" && !slices.Contains(config.AuthorizationMode, "Node") { // the simulated nodes must be let in, too
				config.AuthorizationMode = append([]string{"Node"}, config.AuthorizationMode...)
			}
			stderr := c.ErrOrStderr()
			for _, text := range slices.Concat(gateWarnings(gates), apiWarnings(apis)) {
				fmt.Fprintln(stderr, "kuberow: "+text)
			}
			config.Logger = slog.New(slog.NewTextHandler(stderr, &slog.HandlerOptions{Level: logLevel(level)}))
			if config.TooNew, err = openReport(stderr); err != nil {
				return err
			}
			return server.Run(ctx, config, func(*server.Cluster) error {
				fmt.Fprintf(stderr, "kuberow: ready; read what happens with kuberow ripple --data-dir %s (%s=DIRECTORY keeps it after the test)\n", lent.DataDir, Keep)
				return nil
			})
		},
	}
	f := c.Flags()
	config.AddServerFlags(f)
	issuer := f.Lookup("service-account-issuer")
	issuer.Value = &firstValue{Value: issuer.Value}
	f.StringSliceVar(&etcds, "etcd-servers", nil, "URL of kuberow's etcd")
	f.StringVar(&config.Keys.CertDir, "cert-dir", "",
		"Directory for apiserver.crt and apiserver.key, which are generated if missing")
	f.StringToStringVar(&gates, "feature-gates", nil, "Ignored with a warning; "+defaultsApply)
	f.StringToStringVar(&apis, "runtime-config", nil, "Ignored, with a warning if it differs from the v"+version.Release+" defaults")
	f.IntVarP(&level, "v", "v", 0, "Log verbosity; 4 or more enables debug messages")
	for _, name := range moot {
		f.String(name, "", "Accepted for compatibility and ignored")
		f.Lookup(name).NoOptDefVal = "true"
	}
	setArgs(c, args, os.Stderr)
	return c
}

func logLevel(klog int) slog.Level {
	if klog >= 4 {
		return slog.LevelDebug
	}
	return slog.LevelWarn
}

// gateWarnings names the features that somebody wants otherwise than they are.
func gateWarnings(gates map[string]string) (texts []string) {
	for _, name := range slices.Sorted(maps.Keys(gates)) {
		texts = append(texts, fmt.Sprintf("--feature-gates=%s=%s has no effect: "+defaultsApply,
			name, gates[name]))
	}
	return texts
}

// apiWarnings names the APIs that somebody wants otherwise than they are.
func apiWarnings(apis map[string]string) (texts []string) {
	served := map[string]bool{}
	for _, r := range builtin.Resources() {
		for _, v := range r.Versions {
			served[v.GVK.GroupVersion().String()] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(apis)) {
		version := strings.TrimPrefix(name, "api/")
		if wish := apis[name] != "false"; wish != served[version] {
			texts = append(texts, fmt.Sprintf("--runtime-config=%s=%s has no effect: "+defaultsApply,
				name, apis[name]))
		}
	}
	return texts
}
