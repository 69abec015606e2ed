// Command matrix runs a suite, stores its results in the folder results, and writes the manual's table of tested
// engines from that folder. The Makefile runs it in the repository's root when RECORD is set:
//
//	matrix SUITE COMMAND...
//
// A result replaces the earlier one of the same suite on the same engine and system, even if it is worse. To drop an
// outdated result, delete its file and run go test -update here.
package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"time"
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("matrix: ")
	if len(os.Args) < 3 {
		log.Fatal("usage: matrix SUITE COMMAND...")
	}
	if err := record(".", os.Args[1], exec.Command(os.Args[2], os.Args[3:]...)); err != nil {
		log.Fatal(err)
	}
}

func record(root, suite string, cmd *exec.Cmd) error {
	var output bytes.Buffer
	cmd.Stdout = io.MultiWriter(os.Stdout, &output)
	cmd.Stderr = cmd.Stdout
	failure := cmd.Run()
	results, err := parse(suite, output.String(), failure == nil)
	if err != nil {
		return errors.Join(failure, fmt.Errorf("nothing was recorded: %w", err))
	}
	for _, r := range results {
		r.Date = time.Now().UTC().Format(time.DateOnly)
		if err := r.save(root); err != nil {
			return err
		}
	}
	page, err := updatedPage(root)
	if err != nil {
		return err
	}
	return errors.Join(failure, writePage(root, page))
}
