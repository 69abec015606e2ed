package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"mvdan.cc/sh/v3/syntax"

	"kuberow/golden/internal/recording"
	"kuberow/golden/internal/script"
	"kuberow/golden/wire"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
	"kuberow/simulator"
)

const hashesNotice = "The file has hashes of secrets, from which a weak password can be guessed."

// An addition is a command that kuberow wire --record adds to a file.
type addition struct {
	*Command
	output   outputBuffer
	observer *observer
	began    time.Time
}

// beginAddition checks the file, before the command has effects that could not be recorded.
func (c *Command) beginAddition() (*addition, error) {
	if line := strings.Join(c.Screen.Command, " "); strings.Contains(line, "\n") || screen.Escape(line) != line {
		return nil, errors.New("cannot record a command that contains a line break or control character; put it in a script")
	}
	if err := checkWritable(c.Record); err != nil {
		return nil, err
	}
	a := &addition{Command: c, began: time.Now()}
	if _, err := a.read(); err != nil {
		return nil, err
	}
	a.observer = &observer{run: recording.NewRun(time.Now()), compares: func(*wire.Exchange) bool { return true }}
	a.observer.showsSchemas = c.Screen.Whole
	a.observer.run.Begin()
	return a, nil
}

func (a *addition) read() (*document, error) {
	d, err := readDocument(a.Record)
	if errors.Is(err, os.ErrNotExist) {
		d, err = parseDocument(a.Record, nil)
	}
	switch {
	case err != nil:
		return nil, err
	case d.conflicted:
		return nil, d.errConflicts()
	case d.file.LacksValues():
		return nil, d.errLacksValues()
	case len(d.file.CasePatterns) > 0:
		return nil, fmt.Errorf("%[1]s has cases; add the command to it, and run kuberow replay --update %[1]s", d.path)
	}
	return d, nil
}

// end adds the command, which has run. It reads the file again to keep concurrent edits.
func (a *addition) end(ctx context.Context, exit int) error {
	s := a.Screen
	if a.output.size.tooLarge() {
		return fmt.Errorf("the command was not recorded: %w", errTooMuchOutput)
	}
	if abandoned().MatchString(a.output.text.String()) {
		return errors.New("the command was not recorded, because the simulator could not run it; " +
			"see kuberow docs simulation")
	}
	run := a.observer.run
	run.End(a.output.text.String(), exit)
	if err := a.observer.err(); err != nil {
		return fmt.Errorf("the command was not recorded: %w", err)
	}
	d, err := a.read()
	if err != nil {
		return err
	}
	f := d.file
	if d.commands() == 0 && !f.OnDocker {
		f.Simulation = cmp.Or(f.Simulation, a.PodSimulation)
	}
	d.fillDefaults()
	cd, err := d.changeDirectory()
	if err != nil {
		return err
	}
	if run.ReadPacked() {
		fmt.Fprintln(s.Out, recording.WithheldNotice)
	}
	for _, path := range f.SecretPaths(run) {
		if err := learnSecret(context.WithoutCancel(ctx), run, a.Config, path); err != nil {
			fmt.Fprintf(s.Out, "Check the recording for the values of a Secret that could not be read: %s\n",
				screen.Plain(err.Error()))
		}
	}
	run.ReadInput(".", a.began, s.Command, "")
	obstacles := f.Obstacles(run, s.Command)
	f.Append(run, s.Command, func(words []string) string {
		if cd == "" {
			return joinWithSecrets(words)
		}
		return "(" + cd + " && " + joinWithSecrets(words) + ")"
	})
	f.AssumeWritten(simulator.IsHelmTest)
	written, err := d.reparse(f)
	if err != nil {
		return err
	}
	if err := d.replaceWith(written); err != nil {
		return err
	}
	d.printConverted(s.Out, "")
	for _, reason := range obstacles {
		fmt.Fprintf(s.Out, "This command may not replay on a new cluster, because %s.\n", screen.Plain(reason))
	}
	if namespace := impliedNamespace(a.Config, s.Command); namespace != "" && run.UsesNamespace(namespace) {
		fmt.Fprintf(s.Out, "Warning: the namespace %q comes from your context, but replay's is \"default\". "+
			"Name it in the recorded command.\n", namespace)
	}
	if f.HasHashes() {
		fmt.Fprintln(s.Out, hashesNotice)
	}
	fmt.Fprintln(s.Out, "The command ran once. If it makes random values, kuberow replay --update will find them.")
	fmt.Fprintf(s.Out, "Recorded in %[1]s. To replay it: kuberow replay %[1]s\n", a.Record)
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

// changeDirectory returns the command that leads from the end of a recording to the current directory, or "".
func (d *document) changeDirectory() (string, error) {
	var dirs []string
	for _, dir := range []string{filepath.Dir(d.path), "."} {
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
	case len(d.archive.Files) > 0 || slices.ContainsFunc(d.commandLines(), script.MayChangeShell):
		below := strings.TrimSuffix(commandLine([]string{"/" + filepath.ToSlash(path)}), "/.")
		return `cd "$` + dirVariable + `"` + below, nil
	case path == ".":
		return "", nil
	case filepath.IsLocal(path):
		path = "." + string(os.PathSeparator) + path // or cd would search CDPATH
	}
	return commandLine([]string{"cd", filepath.ToSlash(path)}), nil
}

// plainWord wants no quotes.
var plainWord = lazyregexp.New(`^[\w@%+=:,./{}-]+$`)

// commandLine is how a shell takes these words.
func commandLine(words []string) string {
	words = slices.Clone(words)
	for i, word := range words {
		quoted, err := syntax.Quote(word, syntax.LangPOSIX)
		if err != nil { // it rejects a tab, which is literal between single quotes
			quoted = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
		if !plainWord().MatchString(word) {
			words[i] = quoted
		}
	}
	return strings.Join(words, " ")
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
	run.Observe(recording.Exchange{Path: path, Answered: wire.Decode("json", body), Began: now, Ended: now}, false)
	return nil
}
