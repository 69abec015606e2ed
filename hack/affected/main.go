// Command affected runs the tests that a change can affect. make calls it in the root of the repository:
//
//	go run ./hack/affected [-base COMMIT] [-quick -long PATTERNS -slow REGEXP -generated REGEXP] [go test FLAG...]
//	go run ./hack/affected [-base COMMIT] -files
//
// Without a test command, it only prints its selection. If it cannot tell what a change affects, it selects everything.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

type options struct {
	base         string
	files, quick bool
	suites
}

func main() {
	log.SetFlags(0)
	var o options
	flag.StringVar(&o.base, "base", "", "branch or commit that the change started from (default main, or main's upstream)")
	flag.BoolVar(&o.files, "files", false, "only print the changed files, or nothing if the changes are unknown")
	flag.BoolVar(&o.quick, "quick", false, "test only the changed packages, their direct importers and generated files")
	flag.Func("long", "packages that -quick tests only if they have changed", func(patterns string) error {
		o.long = strings.Fields(patterns)
		return nil
	})
	flag.StringVar(&o.slow, "slow", "^$", "tests that -quick skips")
	o.generated = regexp.MustCompile("^$")
	flag.Func("generated", "tests of generated files", func(pattern string) (err error) {
		o.generated, err = regexp.Compile(pattern)
		return err
	})
	flag.Parse()
	if err := run(o, flag.Args()); err != nil {
		log.Fatal(err)
	}
}

func run(o options, command []string) error {
	if o.files {
		files, err := changedFiles(o.base)
		if err != nil && o.base != "" {
			return fmt.Errorf("compare with %s: %w", o.base, err)
		}
		fmt.Println(strings.Join(files, " "))
		return nil
	}
	m, err := loadModule()
	if err != nil {
		return err
	}
	wide, err := m.affectedSince(o.base)
	if err != nil {
		return err
	}
	if !o.quick {
		return test(command, wide.runs())
	}
	quick := m.narrow(wide, o.suites)
	defer quick.reportLeft(o.suites)
	return test(command, quick.runs(o.suites))
}

func (m module) affectedSince(base string) (selection, error) {
	files, err := changedFiles(base)
	if err != nil && base != "" {
		return selection{}, fmt.Errorf("compare with %s: %w", base, err)
	}
	if err != nil {
		return m.everything(fmt.Sprintf("the changes are unknown (%v)", err)), nil
	}
	log.Printf("changed files: %d", len(files))
	return m.affectedBy(files), nil
}

// test continues after a failure, so that one run reports all of them.
func test(command []string, runs [][]string) error {
	var failures error
	for _, args := range runs {
		log.Printf("selected: %s", strings.Join(args, " "))
		if len(command) == 0 {
			continue
		}
		cmd := exec.Command(command[0], slices.Concat(command[1:], args)...)
		cmd.Stdout = os.Stdout
		cmd.Stderr = os.Stderr
		if err := cmd.Run(); err != nil {
			failures = errors.Join(failures, fmt.Errorf("%s: %w", strings.Join(command, " "), err))
		}
	}
	return failures
}

func output(program string, args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.Command(program, args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w: %s", program, args[0], err, strings.TrimSpace(stderr.String()))
	}
	return string(out), nil
}
