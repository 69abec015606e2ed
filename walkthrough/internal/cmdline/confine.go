package cmdline

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"kuberow/internal/base/yamllimit"
	"kuberow/walkthrough/internal/sqlquery"
)

var (
	kubectlVerbs = strings.Fields(`annotate api-resources api-versions apply attach auth autoscale certificate
		cluster-info cordon cp create debug delete describe diff drain events exec explain expose get kustomize label
		logs patch replace rollout run scale set taint top uncordon version wait`)
	configVerbs  = []string{"config current-context", "config get-contexts", "config set-context", "config view"}
	kuberowVerbs = strings.Fields(`check clock compact controllers diagnose diff fail history image install raft ripple
		ssh trace url version watch why`)

	// hostFlags start a program, write a file or select another server.
	hostFlags = strings.Fields(`cache-dir certificate-authority client-certificate client-key cluster context edit
		kuberc output-directory profile-output proxy-url server`)
	fileFlags = strings.Fields("cert custom filename from-env-file from-file key kustomize patch-file")

	clusterFile = regexp.MustCompile(`^\.kuberow(/\w+)?(/kubeconfig|/cluster\.db)?$`)
	podFile     = regexp.MustCompile(`^[a-z0-9][a-z0-9/-]+:`)
	dotQuery    = regexp.MustCompile(`^\.(help|tables|schema|describe|entry)( \w+)?$`)
	dataSQL     = regexp.MustCompile(`(?i)^(SELECT|VALUES|WITH|INSERT|REPLACE|UPDATE|DELETE|BEGIN|COMMIT|ROLLBACK)\b`)
)

// Confine returns an error unless a command affects only the exercise's cluster and its directory, dir.
// With a nil dir, the contents of files are not checked.
func Confine(words []string, dir fs.FS) error {
	c, err := Parse(words)
	if err != nil {
		return err
	}
	if err := c.confineFlags(); err != nil {
		return err
	}
	noFlagButSQL := len(c.Flags) == 0 || len(c.Flags) == 1 && c.Flags["sql"] != nil
	switch {
	case c.Program == "kubectl":
		return c.confineKubectl(dir)
	case c.Verb == "sql":
		return confineSQL(slices.Concat(c.Args, c.Inner))
	case c.Verb == "at" && len(words) > 4 && words[3] == "--" && len(c.Args) == 1,
		c.Verb == "wire" && len(c.Args) == 0 && noFlagButSQL:
		return Confine(c.Inner, dir)
	case !slices.Contains(kuberowVerbs, c.Verb) || len(c.Inner) > 0:
		return fmt.Errorf("kuberow %s is not allowed", c.Verb)
	}
	return nil
}

func (c Command) confineFlags() error {
	for name, values := range c.Flags {
		if slices.Contains(hostFlags, name) || c.Verb == "kustomize" {
			return fmt.Errorf("the flag --%s is not allowed", name)
		}
		for _, value := range values {
			selectsCluster := name == "kubeconfig" || name == "data-dir" || name == "database"
			if selectsCluster && !clusterFile.MatchString(value) {
				return fmt.Errorf("%s does not belong to the exercise's cluster", value)
			}
			if slices.Contains(fileFlags, name) && !localSources(value) {
				return fmt.Errorf("%s is outside the exercise's directory", value)
			}
		}
	}
	for _, file := range c.TemplateFiles() {
		if !localSource(".", file) {
			return fmt.Errorf("%s is outside the exercise's directory", file)
		}
	}
	return nil
}

// TemplateFiles returns the files that an output format reads, as in -o jsonpath-file=FILE or with --template=FILE.
func (c Command) TemplateFiles() (files []string) {
	for _, output := range c.Flags["output"] {
		if format, file, _ := strings.Cut(output, "="); strings.HasSuffix(strings.ToLower(format), "file") {
			files = append(append(files, file), c.Flags["template"]...)
		}
	}
	return files
}

// localSources checks a list of files, such as a.txt,key=b.txt.
func localSources(list string) bool {
	files := strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == '=' || r == '"' })
	return !slices.ContainsFunc(files, func(file string) bool { return !localSource(".", file) })
}

// localSource rejects URLs, including every form for which Kustomize would run git.
func localSource(dir, name string) bool {
	remote := strings.ContainsAny(name, ":@") || strings.Contains(strings.ToLower(name), "github.com")
	joined := path.Join(dir, name)
	inside := joined == "." || IsStudentFile(joined)
	return !remote && !path.IsAbs(name) && inside
}

// IsStudentFile reports whether a path is inside the exercise's directory and is not hidden: .kuberow and .git
// configure programs that run on the host. On Windows, a short name with a tilde can refer to a hidden folder.
func IsStudentFile(name string) bool {
	clean := strings.TrimSuffix("/"+cleanPath(name), "/.env") // the usual source of a ConfigMap
	return filepath.IsLocal(name) && !strings.Contains(clean, "/.") && !shortName.MatchString(clean)
}

var shortName = regexp.MustCompile(`~\d`)

func (c Command) confineKubectl(dir fs.FS) error {
	verb, _, _ := strings.Cut(c.Verb, " ")
	args := slices.Concat(c.Args, c.Inner)
	known := slices.Contains(kubectlVerbs, verb) || slices.Contains(configVerbs, c.Verb)
	plugin := c.Verb == "create" && len(args) > 0
	if !known || plugin || c.Verb == "apply edit-last-applied" {
		return fmt.Errorf("kubectl %s is not allowed", strings.Join(append([]string{c.Verb}, args...), " "))
	}
	for _, arg := range args {
		copiesOutside := verb == "cp" && !podFile.MatchString(arg) && !IsStudentFile(arg)
		buildsOutside := verb == "kustomize" && !localSource(".", arg)
		if copiesOutside || buildsOutside {
			return fmt.Errorf("%s is outside the exercise's directory", arg)
		}
	}
	if dir == nil || verb != "kustomize" && c.Flags["kustomize"] == nil {
		return nil
	}
	return fs.WalkDir(dir, ".", func(file string, e fs.DirEntry, err error) error {
		if file == ".kuberow" {
			return fs.SkipDir
		}
		if err != nil || e.IsDir() || !kustomization.MatchString(e.Name()) {
			return err
		}
		return confineKustomization(dir, file)
	})
}

var kustomization = regexp.MustCompile(`(?i)^kustomization(\.ya?ml)?$`)

func confineKustomization(dir fs.FS, file string) error {
	text, err := fs.ReadFile(dir, file)
	if err != nil {
		return err
	}
	if err := yamllimit.Check(text); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	var k struct{ Resources, Bases, Components, Generators, Transformers, Validators []string }
	if yaml.Unmarshal(text, &k) != nil {
		return nil //nolint:nilerr // Kustomize reports the same error, which an exercise may want to show
	}
	for _, source := range slices.Concat(k.Resources, k.Bases, k.Components, k.Generators, k.Transformers, k.Validators) {
		if !localSource(path.Dir(file), source) {
			return fmt.Errorf("%s refers to %s, which is outside the exercise's directory", file, source)
		}
	}
	return nil
}

// confineSQL rejects ATTACH, VACUUM INTO and .backup, which write files, by allowing only queries and row changes.
func confineSQL(args []string) error {
	if len(args) != 1 {
		return errors.New("expected one quoted query")
	}
	for _, statement := range sqlquery.Split(args[0]) {
		if !dataSQL.MatchString(statement) && !dotQuery.MatchString(args[0]) {
			return fmt.Errorf("the statement %q is not allowed", statement)
		}
	}
	return nil
}
