// Command vulncheck runs the govulncheck -json command in its arguments, and fails if kuberow calls vulnerable code.
// It adds a list of exceptions, which govulncheck lacks.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"slices"
)

// exceptions are advisories that do not affect kuberow. Each applies only while its module has no fixed version.
var exceptions = []string{
	// These are in Docker's daemon, which shares the module github.com/docker/docker with the client.
	"GO-2026-4883", // validating a plugin's privileges
	"GO-2026-4887", // authorization plugins
	"GO-2026-5617", // copying files into a container
	"GO-2026-5668", // the same
	"GO-2026-5746", // the same
}

func main() {
	log.SetFlags(0)
	if len(os.Args) < 2 {
		log.Fatal("usage: vulncheck govulncheck -json PACKAGE...")
	}
	cmd := exec.Command(os.Args[1], os.Args[2:]...)
	cmd.Stderr = os.Stderr
	report, err := cmd.Output()
	if err != nil {
		log.Fatalf("%s: %v", cmd, err)
	}
	if err := check(report); err != nil {
		log.Fatal(err)
	}
}

// message is one value in govulncheck's output.
type message struct {
	Config *struct {
		ScanLevel string `json:"scan_level"`
	}
	Finding *finding
}

type finding struct {
	OSV          string
	FixedVersion string `json:"fixed_version"`

	// Trace starts at the vulnerable code. It names no function if that code is only required or imported.
	Trace []struct{ Package, Function string }
}

func (f finding) affectsKuberow() bool {
	called := len(f.Trace) > 0 && f.Trace[0].Function != ""
	excepted := f.FixedVersion == "" && slices.Contains(exceptions, f.OSV)
	return called && !excepted
}

func check(report []byte) error {
	var problems []error
	reported := map[string]bool{}
	scannedCalls := false
	for decoder := json.NewDecoder(bytes.NewReader(report)); ; {
		var m message
		err := decoder.Decode(&m)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return fmt.Errorf("read govulncheck's output: %w", err)
		}
		if m.Config != nil {
			scannedCalls = m.Config.ScanLevel == "symbol"
		}
		if f := m.Finding; f != nil && f.affectsKuberow() && !reported[f.OSV] {
			reported[f.OSV] = true
			problems = append(problems, fmt.Errorf("kuberow calls %s in %s; see https://pkg.go.dev/vuln/%s",
				f.Trace[0].Function, f.Trace[0].Package, f.OSV))
		}
	}
	if !scannedCalls {
		return errors.New("govulncheck did not report a scan of function calls")
	}
	return errors.Join(problems...)
}
