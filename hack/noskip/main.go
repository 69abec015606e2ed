// Command noskip runs go test with its arguments and fails if a test is skipped. CI uses it, so that a missing
// program or variable cannot turn a suite off unnoticed. EXPECTED_SKIPS may name a file with the reasons, one on each
// line, for which tests are known to skip on this machine.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// expectedSkips are the reasons for skipping that say nothing about the machine.
var expectedSkips = []string{
	"k8s.io/api has no object of this kind",
	"it has no metadata and is not stored",
	"this is the child",
	"only runs as a child",
}

func main() {
	log.SetFlags(0)
	if file := os.Getenv("EXPECTED_SKIPS"); file != "" {
		text, err := os.ReadFile(file)
		if err != nil {
			log.Fatal(err)
		}
		expectedSkips = append(expectedSkips, reasonsIn(string(text))...)
	}
	cmd := exec.Command("go", append([]string{"test", "-json"}, os.Args[1:]...)...)
	cmd.Stderr = os.Stderr
	events, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err == nil {
		err = report(events, os.Stdout)
	}
	if err == nil {
		err = cmd.Wait()
	}
	if err != nil {
		log.Fatal(err)
	}
}

// reasonsIn omits comments, and empty lines, which would match every test.
func reasonsIn(text string) (reasons []string) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
			reasons = append(reasons, line)
		}
	}
	return reasons
}

// event is one line of go test -json.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64 // seconds
}

// slowSeconds is the duration from which a passing test is listed.
const slowSeconds = 30

// report prints each package's result and the output of tests that failed, were skipped or never finished.
func report(events io.Reader, out io.Writer) error {
	running := map[string][]byte{} // output by test
	skipped := 0
	for decoder := json.NewDecoder(events); decoder.More(); {
		var e event
		if err := decoder.Decode(&e); err != nil {
			return fmt.Errorf("read the output of go test: %w", err)
		}
		if e.Test == "" {
			if e.Output != "PASS\n" {
				fmt.Fprint(out, e.Output)
			}
			continue
		}
		name := e.Package + " " + e.Test
		switch e.Action {
		case "pass":
			if e.Elapsed >= slowSeconds {
				fmt.Fprintf(out, "slow\t%s\t%.0fs\n", name, e.Elapsed)
			}
		case "fail":
			fmt.Fprintf(out, "%s", running[name])
		case "skip":
			if !expected(e.Test, string(running[name])) {
				skipped++
				fmt.Fprintf(out, "%s", running[name])
			}
		default:
			running[name] = append(running[name], e.Output...)
			continue
		}
		delete(running, name)
	}
	for _, name := range slices.Sorted(maps.Keys(running)) { // after a timeout or a crash
		fmt.Fprintf(out, "%s", running[name])
	}
	if skipped > 0 {
		return fmt.Errorf("skipped tests: %d; install or set what they need", skipped)
	}
	return nil
}

func expected(test, output string) bool {
	if strings.HasPrefix(test, "Fuzz") && strings.Contains(test, "/") { // a fuzz target discards one input
		return true
	}
	return slices.ContainsFunc(expectedSkips, func(reason string) bool { return strings.Contains(output, reason) })
}
