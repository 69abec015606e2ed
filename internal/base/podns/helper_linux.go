package podns

import (
	"encoding/json"
	"fmt"
	"os"
	"syscall"

	"golang.org/x/sys/unix"

	"kuberow/internal/base/podns/cover"
)

const (
	helperName     = "kuberow-pod" // followed by the Spec, and the path and arguments of the command
	ownProgram     = "/proc/self/exe"
	linkDescriptor = 3
)

// The helper takes over before main, so that any program with this package can be one, including a test. This package
// must not import Kubernetes or net/http: Go then initializes it before them, which saves most of kuberow's start-up.
func init() {
	if len(os.Args) > 3 && os.Args[0] == helperName {
		os.Exit(runHelper(os.Args[1], os.Args[2], os.Args[3:]))
	}
}

// runHelper returns the command's exit status as a shell would.
func runHelper(spec, path string, args []string) int {
	parent, err := openLink(linkDescriptor)
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", helperName, err)
		return 1
	}
	files, err := furnish(spec)
	var command *os.Process
	if err == nil {
		command, err = startWithoutCapabilities(path, args)
	}
	_ = parent.reply(files, err) // a parent that has gone takes its commands with it
	if err != nil {
		return 1
	}
	go serveDials(parent)
	state, err := command.Wait()
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", helperName, err)
		return 1
	}
	if status := state.Sys().(syscall.WaitStatus); status.Signaled() {
		return 128 + int(status.Signal())
	}
	return state.ExitCode()
}

// furnish sets up the namespaces, and returns the files for Pod.awaitHelper.
func furnish(encoded string) ([]*os.File, error) {
	var spec Spec
	if err := json.Unmarshal([]byte(encoded), &spec); err != nil {
		return nil, err
	}
	if err := mountAll(spec); err != nil {
		return nil, err
	}
	if spec.Hostname != "" {
		if err := unix.Sethostname([]byte(spec.Hostname)); err != nil {
			return nil, fmt.Errorf("set the host name: %w", err)
		}
	}
	if spec.Network == nil {
		return nil, nil
	}
	return spec.Network.bringUp()
}

func startWithoutCapabilities(path string, args []string) (*os.Process, error) {
	if err := cover.DropCapabilities(); err != nil {
		return nil, err
	}
	return os.StartProcess(path, args, &os.ProcAttr{Files: []*os.File{os.Stdin, os.Stdout, os.Stderr}})
}

// serveDials replies to each address with a connection to it.
func serveDials(parent link) {
	for {
		address, _, err := parent.receive()
		if err != nil {
			return
		}
		if parent.reply(connect(address)) != nil {
			return
		}
	}
}
