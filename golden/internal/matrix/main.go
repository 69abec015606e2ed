// Command matrix runs a suite, stores its results in the folder results, and writes the manual's table of tested
// engines from that folder. The Makefile runs it in the repository's root when RECORD is set:
//
//	matrix SUITE COMMAND...
//
// A result replaces the earlier one of the same suite on the same engine and system, even if it is worse. To drop an
// outdated result, delete its file and run make generate.
package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"

	"kuberow/internal/tools/figures"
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
	origin := figures.Begin(context.Background(), root)
	var output bytes.Buffer
	cmd.Stdout = io.MultiWriter(os.Stdout, &output)
	cmd.Stderr = cmd.Stdout
	failure := cmd.Run()
	results, err := parse(suite, output.String(), failure == nil)
	if err != nil {
		return errors.Join(failure, fmt.Errorf("nothing was recorded: %w", err))
	}
	for _, r := range results {
		r.Origin = origin
		if err := figures.RecordEngine(root, r.EngineResult); err != nil {
			return errors.Join(failure, err)
		}
	}
	return failure
}
