package wire

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/golden/internal/recording"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
)

// appendCurrent adds a command that has run to a file of format 3 or later. It reads the file again to keep concurrent
// edits.
func (a *addition) appendCurrent(ctx context.Context, s *Screen, config *clientcmdapi.Config, exit int) error {
	run := a.observer.run
	run.End(a.output.text.String(), exit)
	if err := a.observer.err(); err != nil {
		return fmt.Errorf("the command was not recorded: %w", err)
	}
	d, err := a.read()
	if err != nil {
		return err
	}
	f := d.current
	if f == nil {
		return fmt.Errorf("the format of %s changed while the command ran, so it was not recorded", a.path)
	}
	if d.commands() == 0 && f.Simulation == "" {
		f.Simulation = s.PodSimulation
	}
	prefix, err := changeDirectory(a.path)
	if err != nil {
		return err
	}
	if run.ReadPacked() {
		fmt.Fprintln(s.Out, recording.WithheldNotice)
	}
	for _, path := range f.SecretPaths(run) {
		if err := learnSecret(context.WithoutCancel(ctx), run, config, path); err != nil {
			fmt.Fprintf(s.Out, "Check the recording for the values of a Secret that could not be read: %s\n",
				screen.Plain(err.Error()))
		}
	}
	obstacles := f.Obstacles(run, s.Command)
	f.Append(run, s.Command, func(words []string) string { return prefix + joinWithSecrets(words) })
	if err := d.save(); err != nil {
		return err
	}
	for _, reason := range obstacles {
		fmt.Fprintf(s.Out, "This command may not replay on a new cluster, because %s.\n", screen.Plain(reason))
	}
	if namespace := impliedNamespace(config, s.Command); namespace != "" && run.UsesNamespace(namespace) {
		fmt.Fprintf(s.Out, "Warning: the namespace %q comes from your context, but replay's is \"default\". "+
			"Name it in the recorded command.\n", namespace)
	}
	fmt.Fprintln(s.Out, "The command ran once. If it makes random values, kuberow replay --update will find them.")
	return nil
}

// impliedNamespace returns the context's namespace, unless it is the default or the command names it.
func impliedNamespace(config *clientcmdapi.Config, command []string) string {
	current := config.Contexts[config.CurrentContext]
	if current == nil || current.Namespace == "default" {
		return ""
	}
	for _, flag := range []string{" -n", " -n ", " -n=", " --namespace ", " --namespace=", "/namespaces/"} {
		if strings.Contains(strings.Join(command, " "), flag+current.Namespace) {
			return ""
		}
	}
	return current.Namespace
}

// changeDirectory returns what a command needs to get from a recording's directory to the current one.
func changeDirectory(recordingPath string) (string, error) {
	var dirs []string
	for _, dir := range []string{filepath.Dir(recordingPath), "."} {
		dir, err := filepath.Abs(dir)
		if err == nil {
			dir, err = filepath.EvalSymlinks(dir)
		}
		if err != nil {
			return "", fmt.Errorf("find the command's directory: %w", err)
		}
		dirs = append(dirs, dir)
	}
	path, err := filepath.Rel(dirs[0], dirs[1])
	switch {
	case err != nil: // another drive
		path = dirs[1]
	case path == ".":
		return "", nil
	case filepath.IsLocal(path):
		path = "." + string(os.PathSeparator) + path // or cd would search CDPATH
	}
	return commandLine([]string{"cd", filepath.ToSlash(path)}) + " && ", nil
}

var withheldSecret = lazyregexp.New(`<secret:\d+>`)

// joinWithSecrets does not quote a word for its placeholders, which are replaced before a shell sees them.
func joinWithSecrets(words []string) string {
	words = slices.Clone(words)
	for i, word := range words {
		if !plainWord().MatchString(withheldSecret().ReplaceAllString(word, "secret")) {
			words[i] = commandLine([]string{word})
		}
	}
	return strings.Join(words, " ")
}

// learnSecret reads a Secret with the user's credentials, so that its values can be masked.
func learnSecret(ctx context.Context, run *recording.Run, config *clientcmdapi.Config, path string) error {
	client, err := coreClient(config)
	if err != nil {
		return err
	}
	body, err := client.RESTClient().Get().AbsPath(path).SetHeader("Accept", "application/json").DoRaw(ctx)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("get %s: %w", path, err)
	}
	now := time.Now()
	run.Observe(recording.Exchange{Path: path, Answered: decode("json", body), Began: now, Ended: now}, false)
	return nil
}
