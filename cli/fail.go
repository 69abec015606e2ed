package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/client-go/kubernetes"

	"kuberow/api/simulate"
	"kuberow/internal/base/errno"
	"kuberow/server/datadir"
)

// fail breaks nodes, pods and images; what each can have is in breaking.go.
func fail() *cobra.Command {
	var dir string
	b := breakage{}
	c := &cobra.Command{
		Use: "fail KIND/NAME | KIND -l SELECTOR", Short: "Simulate the failure of a node, pod or image",
		Long: failHelp(),
		Args: func(c *cobra.Command, args []string) error {
			if b.selector != "" && len(args) == 1 && !strings.Contains(args[0], "/") {
				return nil
			}
			return oneObject(c, args)
		},
		RunE: func(c *cobra.Command, args []string) error {
			kind, name, _ := strings.Cut(args[0], "/")
			act := map[string]func(context.Context, kubernetes.Interface) error{
				"node": b.node, "nodes": b.node, "no": b.node, "pod": b.pod, "pods": b.pod, "po": b.pod, "image": b.image,
			}[strings.ToLower(kind)]
			if act == nil {
				return Usage("%s is not a node, pod or image; select its pods, as in kuberow fail pod -l app=web", args[0])
			}
			if b.how != "" && b.undo {
				return Usage("--undo and --how cannot be used together")
			}
			imported, err := checkSimulated(c.Context(), dir)
			if err != nil {
				return err
			}
			now, err := datadir.Now(c.Context(), dir)
			if err != nil {
				return err
			}
			client, err := typedClientOf(dir, "kuberow fail")
			if err != nil {
				return err
			}
			b.name, b.now, b.imported, b.out = name, now, imported, c.OutOrStdout()
			if err := act(c.Context(), client); !errno.ConnectionRefused(err) {
				return err
			}
			return datadir.NotRunning(dir)
		},
	}
	serverDir(c.Flags(), &dir)
	c.Flags().Lookup("data-dir").Usage = "Data directory of the server" // fits in 80 columns
	namespaced(c, &b.namespace)
	c.Flags().StringVarP(&b.selector, "selector", "l", "", "Label selector for the nodes or pods")
	c.Flags().StringVar(&b.how, "how", "", "Type of failure (see above)")
	c.Flags().BoolVar(&b.undo, "undo", false, "Remove the simulated failure")
	return c
}

// checkSimulated rejects a cluster with real nodes. It reports whether the cluster's objects were imported.
func checkSimulated(ctx context.Context, dir string) (imported bool, err error) {
	db, err := datadir.OpenToRead(dir)
	if err != nil {
		return false, err
	}
	defer func() { _ = db.Close() }()
	if datadir.HasRealNodes(ctx, db) {
		return false, errors.New("failures cannot be simulated on real nodes; stop a kubelet or a container on its " +
			"machine, or use a copy from kuberow fork")
	}
	err = db.GetContext(ctx, &imported, `SELECT EXISTS (SELECT * FROM setting WHERE name = ?)`, datadir.ImportedSetting)
	return imported, err
}

// failHelp is a page to print: no line is wider than 80 columns.
func failHelp() string {
	var yaml strings.Builder
	for _, a := range simulate.PodAnnotations() {
		fmt.Fprintf(&yaml, "  %-32s %s\n", strings.TrimPrefix(a.Key, simulate.Prefix)+": "+a.Example, a.Does)
	}
	return `Simulate a failure and watch how the cluster reacts.

Nodes: kuberow fail node/node-1 --how TYPE        (default: silent)
  silent            stops sending heartbeats; it becomes NotReady after 50 s
                    (later above 1,000 nodes), and its pods are evicted
                    5 minutes after that
  not-ready         reports that its container runtime is down
  memory-pressure   accepts no new pods; also disk-pressure, pid-pressure

Pods: kuberow fail pod/web-1 --how TYPE           (default: crash)
  crash             its containers exit once with status 1
  no-image          like crash, and the images can no longer be pulled
  slow-stop         takes 20 s to terminate

Make future pulls of an image fail:  kuberow fail image/busybox:1.38
Use a tag that always fails:         busybox:1.37.typo, nginx:no-such-tag
Stop a controller:                   kuberow controllers stop scheduler
Discard the watch history:           kuberow compact

Select by label:           kuberow fail pod -l app=web --how crash
Undo a failure:            kuberow fail node/node-1 --undo
Skip ahead five minutes:   kuberow clock +5m
See the resulting writes:  kuberow ripple node/node-1

Annotations on a pod or pod template give finer control. Each key starts with
kuberow.dev/simulate- and may end with .CONTAINER:
` + yaml.String() + `Nodes have one annotation: kuberow.dev/simulate-failure: silent

Real nodes and their pods cannot fail in this way. With Docker pods, image pulls
and crashes are real: use kubectl exec to stop a process.`
}
