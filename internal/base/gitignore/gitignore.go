// Package gitignore keeps Git from staging the private files that kuberow writes.
package gitignore

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// File is the name of the file that Add writes.
const File = ".gitignore"

const heading = "# Added by kuberow: these files can hold keys and secrets."

// Add appends the patterns that dir's .gitignore lacks, and creates the file if necessary. The directory may be the
// user's too, so the patterns should match only kuberow's files.
func Add(dir string, patterns ...string) error {
	if err := Append(filepath.Join(dir, File), patterns, 0o600); err != nil {
		return fmt.Errorf("keep Git from staging private files: %w", err)
	}
	return nil
}

// Append adds the lines that an ignore file lacks. It creates a missing file with the permissions perm.
func Append(path string, patterns []string, perm fs.FileMode) error {
	// Git does not follow a link, and its target could be any file.
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a regular file; move it away", path)
	}
	old, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	lines := strings.Split(strings.ReplaceAll(string(old), "\r\n", "\n"), "\n")
	missing := slices.DeleteFunc(slices.Clone(patterns), func(p string) bool { return slices.Contains(lines, p) })
	if len(missing) == 0 {
		return nil
	}
	text := heading + "\n" + strings.Join(missing, "\n") + "\n"
	if len(old) > 0 { // its last line may lack a newline
		text = "\n" + text
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, perm)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	return errors.Join(err, f.Close())
}

// A pattern cannot hold a line break, so a wildcard stands for it.
var escaper = strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`, " ", `\ `, "\n", "?", "\r", "?")

// Literal returns the pattern for the file of this name beside the .gitignore.
func Literal(name string) string { return "/" + escaper.Replace(name) }
