package drill_test

import (
	"os"
	"slices"
	"testing"

	"kuberow/cli"
	"kuberow/walkthrough/classroom/play/typist"
)

// TestMain lets the test binary stand in for kuberow and kubectl.
func TestMain(m *testing.M) {
	if slices.Contains(cli.Names, cli.Called()) || len(os.Args) > 1 && (os.Args[1] == "drill" || os.Args[1] == "lab") {
		os.Exit(cli.Run(os.Args, cli.StandardStreams()))
	}
	os.Exit(typist.OnEmptyMachine(m))
}
