// Package cmdline parses the kubectl, kuberow and sqlite3 commands of exercises, without running them.
// Lessons use the result to compare commands, and to reject those that could affect the host.
package cmdline

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/kubectl/pkg/cmd"
)

// Command is a parsed command line.
type Command struct {
	Program string
	Verb    string              // with kubectl's aliases resolved, such as "create configmap"
	Flags   map[string][]string // by long name
	Args    []string
	Inner   []string // the words after --
}

// Parse parses a command whose first word is the program.
func Parse(words []string) (Command, error) {
	if len(words) < 2 {
		return Command{}, fmt.Errorf("%q has no arguments", strings.Join(words, " "))
	}
	switch {
	case words[0] == "kubectl":
		return parseKubectl(words[1:])
	case words[0] == "kuberow" && words[1] == "kubectl":
		return parseKubectl(words[2:])
	case words[0] == "kuberow":
		return parseKuberow(words[1], words[2:]), nil
	case words[0] == "sqlite3":
		return parseSQLite(words[1:]), nil
	}
	return Command{}, fmt.Errorf("%s is not kubectl, kuberow or sqlite3", words[0])
}

// kubectlTree is built once, because that takes milliseconds. Parsing sets none of its flags.
var kubectlTree = sync.OnceValue(newKubectlTree)

// kubectlTreeLock guards the tree, which Cobra completes as it is searched.
var kubectlTreeLock sync.Mutex

func newKubectlTree() *cobra.Command {
	root := cmd.NewKubectlCommand(cmd.KubectlOptions{
		ConfigFlags: genericclioptions.NewConfigFlags(true),
		IOStreams:   genericiooptions.IOStreams{Out: io.Discard, ErrOut: io.Discard},
	})
	root.PersistentFlags().IntP("v", "v", 0, "") // kubectl adds it when it runs
	return root
}

// parseKubectl uses kubectl's own command tree, so aliases and flags mean exactly what they mean to kubectl.
func parseKubectl(args []string) (Command, error) {
	kubectlTreeLock.Lock()
	defer kubectlTreeLock.Unlock()
	root := kubectlTree()
	found, rest, err := root.Find(args)
	if err != nil {
		return Command{}, err
	}
	flags := pflag.NewFlagSet(found.Name(), pflag.ContinueOnError) // a set keeps what it has parsed
	flags.SetOutput(io.Discard)
	flags.SetNormalizeFunc(root.GlobalNormalizationFunc())
	flags.AddFlagSet(found.Flags())
	flags.AddFlagSet(found.InheritedFlags())
	if flags.Lookup("help") == nil {
		flags.BoolP("help", "h", false, "") // Cobra adds it when it runs
	}
	verb := strings.TrimPrefix(found.CommandPath(), "kubectl ")
	c := Command{Program: "kubectl", Verb: verb, Flags: map[string][]string{}}
	err = flags.ParseAll(rest, func(f *pflag.Flag, value string) error {
		if value != f.DefValue || c.Flags[f.Name] != nil {
			c.Flags[f.Name] = append(c.Flags[f.Name], value)
		}
		return nil
	})
	c.Args = flags.Args()
	if dash := flags.ArgsLenAtDash(); dash >= 0 {
		c.Args, c.Inner = c.Args[:dash], c.Args[dash:]
	}
	return c, err
}

// kuberow's command tree imports the lessons, so its flags are described here.
var (
	switches   = strings.Fields("all all-namespaces diff follow help https sql to-now undo")
	shorthands = map[byte]string{
		'A': "all-namespaces", 'f': "follow", 'h': "help", 'l': "selector", 'n': "namespace", 'o': "output",
	}
)

func parseKuberow(verb string, args []string) Command {
	c := Command{Program: "kuberow", Verb: verb, Flags: map[string][]string{}}
	if verb == "ssh" && len(args) > 1 && !strings.HasPrefix(args[0], "-") { // the words after the node are not flags
		c.Args = slices.DeleteFunc(slices.Clone(args), func(word string) bool { return word == "--" })
		return c
	}
	if dash := slices.Index(args, "--"); dash >= 0 {
		args, c.Inner = args[:dash], args[dash+1:]
	}
	for ; len(args) > 0; args = args[1:] {
		var name, value string
		switch arg := args[0]; {
		case strings.HasPrefix(arg, "--"):
			name, value, _ = strings.Cut(arg[2:], "=")
		case len(arg) > 1 && arg[0] == '-' && shorthands[arg[1]] != "":
			name = shorthands[arg[1]]
			value = strings.TrimPrefix(arg[2:], "=")
		default:
			c.Args = append(c.Args, arg)
			continue
		}
		needsValue := value == "" && !strings.Contains(args[0], "=") && !slices.Contains(switches, name)
		if needsValue && len(args) > 1 && !strings.HasPrefix(args[1], "--") {
			value = args[1]
			args = args[1:]
		}
		c.Flags[name] = append(c.Flags[name], value)
	}
	return c
}

// parseSQLite returns the equivalent kuberow sql command. Another file than the cluster's becomes the flag database.
func parseSQLite(args []string) Command {
	c := Command{Program: "kuberow", Verb: "sql", Flags: map[string][]string{}}
	display := strings.Fields("bail box column csv header json line list noheader readonly table")
	c.Args = slices.DeleteFunc(slices.Clone(args), func(arg string) bool {
		return strings.HasPrefix(arg, "-") && slices.Contains(display, strings.TrimLeft(arg, "-"))
	})
	if len(c.Args) > 0 {
		if file := cleanPath(c.Args[0]); file != ".kuberow/cluster.db" {
			c.Flags["database"] = []string{file}
		}
		c.Args = c.Args[1:]
	}
	return c
}
