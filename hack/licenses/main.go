// Command licenses prints the licenses and notices of Go and of the modules that are linked into the given binaries.
// It reads them from the module cache, and fails if a module has no license.
package main

import (
	"bytes"
	"debug/buildinfo"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const preface = `kuberow includes the software below, unmodified. Some modules are linked only on some platforms.
To get the source code of a module, run "go mod download -json MODULE@VERSION", or follow the repository link at
https://pkg.go.dev/MODULE@VERSION. The source code of Go is at https://go.dev/dl/.
`

var (
	licenseFile = regexp.MustCompile(`(?i)^(\w+[-.])?((un)?licen[cs]e|copying)\b`)
	noticeFile  = regexp.MustCompile(`(?i)^(notice|patents|copyright)\b`)
	sourceFile  = regexp.MustCompile(`\.(go|sh|ya?ml)$`)
)

func main() {
	log.SetFlags(0)
	if len(os.Args) < 2 {
		log.Fatal("usage: licenses BINARY...")
	}
	text, err := collect([]string{"Go"}, os.Args[1:])
	if err == nil {
		_, err = os.Stdout.Write(text)
	}
	if err != nil {
		log.Fatal(err)
	}
}

// collect returns the licenses of the extra components and of the modules in the binaries.
func collect(extra, binaries []string) ([]byte, error) {
	modules, err := linkedModules(binaries)
	if err != nil {
		return nil, err
	}
	out := bytes.NewBufferString(preface)
	for _, module := range slices.Concat(extra, modules) {
		dir, err := sourceDir(module)
		if err == nil {
			err = writeLicenses(out, module, os.DirFS(dir))
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", module, err)
		}
	}
	return out.Bytes(), nil
}

// linkedModules returns the third-party modules in the binaries as PATH@VERSION, sorted.
func linkedModules(binaries []string) (modules []string, err error) {
	for _, binary := range binaries {
		info, err := buildinfo.ReadFile(binary)
		if err != nil {
			return nil, err
		}
		for _, dep := range info.Deps {
			if dep.Replace != nil {
				dep = dep.Replace
			}
			modules = append(modules, dep.Path+"@"+dep.Version)
		}
	}
	slices.Sort(modules)
	return slices.Compact(modules), nil
}

// sourceDir returns the directory of "Go", or of a module's PATH@VERSION.
func sourceDir(module string) (string, error) {
	args := []string{"list", "-m", "-f", "{{.Dir}}", module}
	if module == "Go" {
		args = []string{"env", "GOROOT"}
	}
	cmd := exec.Command("go", args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	dir := strings.TrimSpace(string(out))
	if err == nil && dir == "" {
		err = errors.New("not in the module cache; build the binaries again")
	}
	if _, missing := os.Stat(filepath.Join(dir, "LICENSE")); err == nil && module == "Go" && missing != nil {
		err = fmt.Errorf("%w; build releases with a toolchain from go.dev", missing)
	}
	return dir, err
}

// writeLicenses also searches subdirectories, where modules keep the licenses of code that they have copied.
func writeLicenses(out *bytes.Buffer, module string, files fs.FS) error {
	licensed := false
	err := fs.WalkDir(files, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := entry.Name()
		hidden := path != "." && strings.HasPrefix(name, ".")
		neverLinked := hidden || name == "testdata" || path == "src/cmd" // the last is the Go toolchain
		if entry.IsDir() && neverLinked {
			return fs.SkipDir
		}
		isLicense := licenseFile.MatchString(name)
		isLegalText := isLicense || noticeFile.MatchString(name)
		if entry.IsDir() || sourceFile.MatchString(name) || !isLegalText {
			return nil
		}
		licensed = licensed || isLicense
		text, err := fs.ReadFile(files, path)
		fmt.Fprintf(out, "\n======== %s: %s ========\n\n%s\n", module, path, text)
		return err
	})
	if err == nil && !licensed {
		return errors.New("no license file found")
	}
	return err
}
