package envtest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"

	"kuberow/api/oldest"
	"kuberow/internal/base/process"
	"kuberow/internal/base/program"
)

// Suites hide their API servers' output and ignore their exit status. CheckSuite therefore runs the suite, and
// passes these variables through it to the servers, each of which writes its findings to a file.
const (
	oldestVariable  = "KUBEROW_OLDEST_VERSION"
	reportsVariable = "KUBEROW_OLDEST_REPORTS" // a directory
)

// A SuiteReport is the outcome of CheckSuite.
type SuiteReport struct {
	Failure  *exec.ExitError // nil if the suite passed
	Servers  int             // that checked their requests
	Findings []oldest.Finding
}

// CheckSuite runs a Go or Java suite on API servers that have --oldest-version.
func CheckSuite(ctx context.Context, version oldest.Version, suite *exec.Cmd) (report SuiteReport, err error) {
	self, err := os.Executable()
	if err != nil {
		return report, fmt.Errorf("find this program: %w", err)
	}
	reports, err := os.MkdirTemp("", "kuberow-envtest-")
	if err != nil {
		return report, err
	}
	defer func() { _ = os.RemoveAll(reports) }()
	// A new KUBEBUILDER_ASSETS also keeps go test from using cached results, which would start no server.
	bin, err := program.Install(self, filepath.Join(reports, "bin"), programs...)
	if err != nil {
		return report, err
	}
	addJavaLayout(bin)
	suite.Env = append(suite.Environ(),
		"KUBEBUILDER_ASSETS="+bin, "KUBE_API_TEST_DIR="+bin, "KUBE_API_TEST_OFFLINE_MODE=true",
		oldestVariable+"="+version.String(), reportsVariable+"="+reports)
	if err := process.Run(ctx, suite, process.Options{}); err != nil && !errors.As(err, &report.Failure) {
		return report, err
	}
	err = report.read(reports)
	return report, err
}

const reportSuffix = ".jsonl"

func (r *SuiteReport) read(dir string) error {
	files, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, file := range files {
		if filepath.Ext(file.Name()) != reportSuffix {
			continue
		}
		r.Servers++
		if err := r.readFindings(filepath.Join(dir, file.Name())); err != nil {
			return fmt.Errorf("read an API server's findings: %w", err)
		}
	}
	return nil
}

func (r *SuiteReport) readFindings(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	for decoder := json.NewDecoder(file); decoder.More(); {
		var f oldest.Finding
		if err := decoder.Decode(&f); err != nil {
			return err
		}
		r.Findings = append(r.Findings, f)
	}
	return nil
}

// openReport creates this server's file for CheckSuite, and returns nil if that is not running. Each finding is
// written at once, because Java suites kill the server.
func openReport(stderr io.Writer) (func(oldest.Finding), error) {
	dir := os.Getenv(reportsVariable)
	if dir == "" {
		return nil, nil
	}
	file, err := os.CreateTemp(dir, "*"+reportSuffix)
	if err != nil {
		return nil, fmt.Errorf("create the report of --oldest-version: %w", err)
	}
	return func(f oldest.Finding) {
		if err := json.NewEncoder(file).Encode(f); err != nil { // fail the suite, or it would pass unchecked
			fmt.Fprintln(stderr, "kuberow: write the report of --oldest-version:", err)
			os.Exit(1)
		}
	}, nil
}
