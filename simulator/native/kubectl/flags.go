package kubectl

import (
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// stageFlags points each flag that names a file at a copy of the node's file.
func (k *invocation) stageFlags(c *cobra.Command) (err error) {
	c.Flags().Visit(func(flag *pflag.Flag) {
		if stage := k.stager(c, flag.Name); stage != nil && err == nil {
			err = rewrite(flag, stage)
		}
	})
	if err != nil {
		return err
	}
	return k.stageKustomization(c)
}

// stager returns the function that rewrites a flag's values, or nil if they name no files.
func (k *invocation) stager(c *cobra.Command, flag string) func(string) (string, error) {
	switch flag {
	case "filename":
		return func(name string) (string, error) { return k.stageManifest(name, value(c, "recursive") == "true") }
	case "from-file":
		return k.stageSource
	case "from-env-file":
		return k.stageEnvFile
	case "cert", "key", "certificate-authority", "client-certificate", "client-key", "patch-file", "custom":
		return k.stageFile
	case "output":
		return k.stageFormat
	case "template":
		if readsTemplate(value(c, "output")) {
			return k.stageFile
		}
	}
	return nil
}

func rewrite(flag *pflag.Flag, change func(string) (string, error)) (err error) {
	list, ok := flag.Value.(pflag.SliceValue)
	if !ok {
		changed, err := change(flag.Value.String())
		if err != nil {
			return err
		}
		return flag.Value.Set(changed)
	}
	values := list.GetSlice()
	for i := range values {
		if values[i], err = change(values[i]); err != nil {
			return err
		}
	}
	return list.Replace(values)
}

func (k *invocation) stageFile(name string) (string, error) { return k.mirror.stage(name, fileOnly) }

func (k *invocation) stageManifest(name string, recursive bool) (string, error) {
	if name == "-" {
		return name, k.stageInput()
	}
	if remote, err := url.Parse(name); err == nil && remote.Scheme != "" && remote.Host != "" {
		k.Missing("a download from " + remote.Host) // as after curl, the script continues
		return "", fmt.Errorf("cannot read %s: the outside network is not simulated", name)
	}
	if strings.ContainsAny(name, "*?[") { // kubectl expands patterns itself
		start := name[:strings.IndexAny(name, "*?[")]
		dir := start[:strings.LastIndex(start, "/")+1]
		if _, err := k.mirror.stage(dir+".", allLevels); err != nil {
			return "", err
		}
	}
	if recursive {
		return k.mirror.stage(name, allLevels)
	}
	return k.mirror.stage(name, oneLevel)
}

// stageInput serves "-f -", which some commands read from os.Stdin and others from the stream that they were given.
func (k *invocation) stageInput() error {
	data, err := io.ReadAll(k.Stdin)
	if err != nil {
		return err
	}
	file, err := k.mirror.outside("stdin", data)
	if err != nil {
		return err
	}
	os.Stdin, err = os.Open(file)
	k.input.Reader = os.Stdin
	return err
}

// stageSource handles [KEY=]PATH.
func (k *invocation) stageSource(source string) (string, error) {
	start := strings.Index(source, "=") + 1
	name, err := k.mirror.stage(source[start:], oneLevel)
	if start == 0 && strings.Contains(name, "=") { // kubectl would take what follows for a path of the host
		return "", errors.New("key names or file paths cannot contain '='")
	}
	return source[:start] + name, err
}

// stageEnvFile completes the lines without a value, which kubectl would look up in its own environment.
func (k *invocation) stageEnvFile(name string) (string, error) {
	data, err := k.ReadFile(name)
	if err != nil {
		return "", err
	}
	lines := strings.Split(strings.TrimPrefix(string(data), "\ufeff"), "\n")
	for i, line := range lines {
		key := strings.TrimSpace(line)
		if key == "" || strings.ContainsAny(key, "=#") {
			continue
		}
		if strings.Contains(k.Getenv(key), "\n") {
			k.NotSimulated("--from-env-file with several lines in the variable %s", key)
		}
		lines[i] = key + "=" + k.Getenv(key)
	}
	return k.mirror.outside("env", []byte(strings.Join(lines, "\n")))
}

// readsTemplate recognizes output formats such as jsonpath-file and templatefile.
func readsTemplate(output string) bool {
	format, _, _ := strings.Cut(output, "=")
	return strings.Contains(strings.ToLower(format), "file")
}

func (k *invocation) stageFormat(output string) (string, error) {
	format, name, ok := strings.Cut(output, "=")
	if !ok || !readsTemplate(output) {
		return output, nil
	}
	name, err := k.stageFile(name)
	return format + "=" + name, err
}

// stageCopy rewrites the local operand of kubectl cp, which is the one without a colon.
func (k *invocation) stageCopy(args []string) (err error) {
	for i, name := range args {
		if name == "" || strings.Contains(name, ":") {
			continue
		}
		file := k.mirror.hostPath(name)
		if i == 0 {
			err = k.mirror.copyIn(name, allLevels)
		} else {
			file = filepath.Join(k.Scratch, "received")
			k.results = append(k.results, func() error { return k.mirror.copyOut(file, name) })
		}
		if err != nil {
			return err
		}
		// An absolute path has a colon on Windows.
		if args[i], err = filepath.Rel(k.mirror.hostPath("."), file); err != nil {
			return err
		}
	}
	return nil
}
