package typist

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// The machine of a student has kuberow and nothing else. Tests run on one: without a network, without Docker and sqlite3, and with a kubectl
// that must never run.

// hostile is what a person's shell may do at its start: all of it points to a cluster at work.
const hostile = `
export KUBECONFIG=$HOME/work PATH=$HOME/bin:$PATH
alias kubectl="$HOME/bin/kubectl --context work"
PROMPT_COMMAND='export KUBECONFIG=$HOME/work PATH=$HOME/bin:$PATH'
`

// OnEmptyMachine runs a package's tests, and gives their exit status.
func OnEmptyMachine(m *testing.M) int {
	if err := cutOff(); err != nil {
		fmt.Fprintln(os.Stderr, "these tests run with this machine's network:", err)
	}
	home, err := os.MkdirTemp("", "kuberow-home-")
	if err == nil {
		defer os.RemoveAll(home)
		err = empty(home)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return m.Run()
}

func empty(home string) error {
	for name, text := range map[string]string{"bin/kubectl": "#!/bin/sh\necho work\n", ".bashrc": hostile} {
		path := filepath.Join(home, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
			return err
		}
	}
	for name, value := range map[string]string{"HOME": home, "XDG_CONFIG_HOME": "", "PATH": filepath.Join(home, "bin"), "DOCKER_HOST": "unix://" + home + "/none"} {
		if err := os.Setenv(name, value); err != nil {
			return err
		}
	}
	return nil
}

// NoNetwork is a test: no way leads out of this machine. Where that cannot be had it is skipped, unless KUBEROW_REQUIRE_NO_NETWORK is set.
func NoNetwork(t *testing.T) {
	way, err := net.Dial("udp", "192.0.2.1:9") // asks for the way, and sends nothing
	if errors.Is(err, syscall.ENETUNREACH) {
		return
	}
	if err == nil {
		way.Close()
	}
	if os.Getenv("KUBEROW_REQUIRE_NO_NETWORK") == "" {
		t.Skip("these tests have a network")
	}
	t.Errorf("a way leads out of this machine, and KUBEROW_REQUIRE_NO_NETWORK is set: %v", err)
}
