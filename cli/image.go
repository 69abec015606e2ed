package cli

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/util/retry"

	"kuberow/internal/base/errno"
	"kuberow/internal/base/screen"
	"kuberow/internal/base/yamllimit"
	"kuberow/internal/model/imagemodel"
	"kuberow/server/datadir"
)

const imageHelp = `State how an image behaves that simulated pods cannot run. The cluster remembers
it, and containers that wait as NotSimulated then continue. A program that the
simulator can run keeps its own exit code.

NAME matches the image in any registry, and every tag unless it has one. A * in
it matches any text. Repeating the command changes only the flags that you pass.
Without NAME, it prints all descriptions, in the syntax of a lab's images.
The server must be running.`

const imageExample = `  kuberow image postgres --task-exit-code=0
  kuberow image team/shop --ports=8080 --paths='{/healthz: {body: ok}}'
  kuberow image team/shop --undo`

type imageOptions struct {
	dir, paths             string
	ports                  []int
	exitCode, taskExitCode int
	undo                   bool
	flags                  *pflag.FlagSet
}

func imageCommand() *cobra.Command {
	var o imageOptions
	c := &cobra.Command{
		Use: "image [NAME]", Short: "State how an image behaves in simulated pods",
		Long: imageHelp, Example: imageExample, Args: o.checkArgs,
		RunE: func(c *cobra.Command, args []string) error {
			err := o.run(c, args)
			if errno.ConnectionRefused(err) {
				return datadir.NotRunning(o.dir)
			}
			return err
		},
	}
	o.flags = c.Flags()
	serverDir(o.flags, &o.dir)
	o.flags.IntVar(&o.taskExitCode, "task-exit-code", 0,
		"Exit code of its init containers, Jobs, hooks and tests; its servers keep running")
	o.flags.IntSliceVar(&o.ports, "ports", nil, "Ports of its server; other ports refuse connections")
	o.flags.StringVar(&o.paths, "paths", "", "Responses of its server, as YAML that maps paths to status, headers and body")
	o.flags.IntVar(&o.exitCode, "exit-code", 0, "Exit code of its programs; without --ports, even its servers exit")
	o.flags.BoolVar(&o.undo, "undo", false, "Remove the description")
	return c
}

func (o *imageOptions) checkArgs(c *cobra.Command, args []string) error {
	statesFact := slices.ContainsFunc([]string{"task-exit-code", "ports", "paths", "exit-code"}, o.flags.Changed)
	switch {
	case len(args) > 1:
		return misuse(c, "unexpected argument %q", args[1])
	case len(args) == 0 && (statesFact || o.undo):
		return misuse(c, "name the image")
	case len(args) == 1 && statesFact == o.undo:
		return misuse(c, "either describe the image, as with --task-exit-code=0, or pass --undo")
	}
	return nil
}

func (o *imageOptions) run(c *cobra.Command, args []string) error {
	client, err := typedClientOf(o.dir, "kuberow image")
	if err != nil {
		return err
	}
	if len(args) == 0 {
		return printDescriptions(c.Context(), client, c.OutOrStdout())
	}
	name, _, _ := strings.Cut(args[0], "@") // a digest is never compared
	edit := func(text string) (string, error) { return o.edit(text, name) }
	if err := editRegistry(c.Context(), client, imagemodel.DescriptionsKey, edit); err != nil {
		return err
	}
	outcome := "described"
	if o.undo {
		outcome = "no longer described"
	}
	_, err = fmt.Fprintf(c.OutOrStdout(), "image/%s %s\n", name, outcome)
	return err
}

// edit returns the stored descriptions with the flags applied to one of them.
func (o *imageOptions) edit(text, name string) (string, error) {
	all, err := imagemodel.ParseDescriptions(text)
	if err != nil {
		return "", fmt.Errorf("read the ConfigMap %s in %s: %w",
			imagemodel.ConfigMapName, imagemodel.ConfigMapNamespace, err)
	}
	i := all.Index(name)
	if o.undo && i < 0 {
		return "", fmt.Errorf("no description has the name %q; kuberow image lists them", name)
	}
	if o.undo {
		return slices.Delete(all, i, i+1).YAML()
	}
	if i < 0 {
		all = all.With(imagemodel.Description{Name: name})
		i = all.Index(name)
	}
	all[i].Name = name // it may differ in the registry
	if err := o.apply(&all[i]); err != nil {
		return "", err
	}
	if err := all[i : i+1].Validate(); err != nil {
		return "", UsageError{err}
	}
	return all.YAML()
}

func (o *imageOptions) apply(d *imagemodel.Description) error {
	if o.flags.Changed("task-exit-code") {
		d.TaskExitCode = &o.taskExitCode
	}
	if o.flags.Changed("exit-code") {
		d.ExitCode = &o.exitCode
	}
	if o.flags.Changed("ports") {
		d.Ports = o.ports
	}
	if o.flags.Changed("paths") {
		d.Paths = nil
		if err := yamllimit.UnmarshalStrict([]byte(o.paths), &d.Paths); err != nil {
			return Usage("--paths must be YAML such as '{/healthz: {status: 200, body: ok}}': %w", err)
		}
	}
	return nil
}

func printDescriptions(ctx context.Context, client kubernetes.Interface, out io.Writer) error {
	registry, err := client.CoreV1().ConfigMaps(imagemodel.ConfigMapNamespace).
		Get(ctx, imagemodel.ConfigMapName, metav1.GetOptions{})
	if err != nil && !apierrors.IsNotFound(err) {
		return err
	}
	text := registry.Data[imagemodel.DescriptionsKey]
	if text == "" {
		text = "[]\n"
	}
	_, err = fmt.Fprint(out, screen.Escape(text))
	return err
}

// editRegistry changes one key of the ConfigMap in which a cluster keeps what users have stated about images.
func editRegistry(
	ctx context.Context, client kubernetes.Interface, key string, edit func(string) (string, error),
) error {
	configMaps := client.CoreV1().ConfigMaps(imagemodel.ConfigMapNamespace)
	raced := func(err error) bool { return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) }
	backoff := retry.DefaultRetry
	backoff.Steps = 100 // each round has a winner, so this many commands can run at once
	return retry.OnError(backoff, raced, func() error {
		registry, err := configMaps.Get(ctx, imagemodel.ConfigMapName, metav1.GetOptions{})
		isNew := apierrors.IsNotFound(err)
		if isNew {
			registry = &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: imagemodel.ConfigMapName}}
		} else if err != nil {
			return err
		}
		if registry.Data == nil {
			registry.Data = map[string]string{}
		}
		if registry.Data[key], err = edit(registry.Data[key]); err != nil {
			return err
		}
		if isNew {
			_, err = configMaps.Create(ctx, registry, metav1.CreateOptions{})
		} else {
			_, err = configMaps.Update(ctx, registry, metav1.UpdateOptions{})
		}
		return err
	})
}
