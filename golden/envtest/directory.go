package envtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"kuberow/internal/base/program"
)

// Directory returns a directory in which kube-apiserver, etcd and kubectl are this program.
// Each location of the binary has its own, which is created or repaired as needed.
func Directory() (string, error) {
	self, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("find this program: %w", err)
	}
	dir, err := program.Cached("envtest", self, self, programs...)
	if err == nil {
		addJavaLayout(dir)
	}
	return dir, err
}

var programs = []string{"kube-apiserver", "etcd", "kubectl"}

// StandsIn says whether a program that was called so, with its path or without, is one of a suite's: beside it this program is kube-apiserver, too.
// It must be to the suite what the genuine one is: its kubectl asks the cluster of KUBECONFIG. Suites may leave it no other variable, not even HOME.
func StandsIn(called string) bool {
	found, err := exec.LookPath(called)
	return err == nil && program.Same(found, program.Path(filepath.Dir(found), "kube-apiserver"))
}
