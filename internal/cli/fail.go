package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"k8s.io/client-go/kubernetes"

	"kuberow/api/simulate"
	"kuberow/internal/datadir"
)

// fail breaks nodes, pods and images; what each can have is in breaking.go.
func fail() *cobra.Command {
	var dir string
	b := breakage{}
	c := &cobra.Command{
		Use: "fail KIND/NAME | KIND -l SELECTOR", Short: "break something on purpose, and see what the cluster makes of it",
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
				return Usage("only nodes, pods and images can fail, and %s is none of them: fail its pods, as in kuberow fail pod -l app=web", args[0])
			}
			if b.how != "" && b.undo {
				return Usage("--undo takes back whatever it is: leave --how out")
			}
			now, err := datadir.Now(c.Context(), dir)
			if err != nil {
				return err
			}
			client, err := typedClientOf(dir, "kuberow fail")
			if err != nil {
				return err
			}
			b.name, b.now, b.out = name, now, c.OutOrStdout()
			if err := act(c.Context(), client); !errors.Is(err, syscall.ECONNREFUSED) {
				return err
			}
			return errors.New("no server answers: start one with kuberow serve")
		},
	}
	serverDir(c.Flags(), &dir)
	namespaced(c, &b.namespace)
	c.Flags().StringVarP(&b.selector, "selector", "l", "", "all that have these labels")
	c.Flags().StringVar(&b.how, "how", "", "what is wrong with it")
	c.Flags().BoolVar(&b.undo, "undo", false, "nothing is wrong with it any more")
	return c
}

// failHelp is a page to print: no line is wider than 80 columns.
func failHelp() string {
	var yaml strings.Builder
	for _, a := range simulate.PodAnnotations() {
		fmt.Fprintf(&yaml, "  %-32s %s\n", strings.TrimPrefix(a.Key, simulate.Prefix)+": "+a.Example, a.Does)
	}
	return `Break something on purpose, and see what the cluster makes of it.

A node: kuberow fail node/node-1 --how ...        (the first without --how)
  silent            cut off: others notice after 50 s, and after 5 minutes more
                    replace its pods
  not-ready         its container runtime is down, and it says so
  memory-pressure   it takes no more pods; also disk-pressure, pid-pressure

A pod: kuberow fail pod/web-1 --how ...           (the first without --how)
  crash             its containers end with status 1, once
  no-image          they do, and their images cannot be pulled again
  slow-stop         it takes 20 s to stop

An image, for all that starts from now on:  kuberow fail image/busybox:1.38
A tag that says it needs no command:        busybox:1.37.typo, nginx:no-such-tag
A part of Kubernetes:                       kuberow controllers stop scheduler
The history that clients watch:             kuberow compact

Several at once:           kuberow fail pod -l app=web --how crash
Well again:                kuberow fail node/node-1 --undo
Five minutes in a moment:  kuberow clock +5m
Who did what about it?     kuberow ripple node/node-1

In YAML, annotations of a pod, or of a template of pods, say the same and more.
Each key begins with kuberow.dev/simulate- and may end with .CONTAINER:
` + yaml.String() + `A node has one: kuberow.dev/simulate-failure: silent

Nodes are always played. Where a Docker engine runs the pods, only images and
crashes are real: stop a program there with kubectl exec.`
}
