package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// These are private to the run's namespaces.
const (
	registry     = "127.0.0.1:5000"
	engineSocket = "unix:///run/conformance.sock"
)

// useRegistry makes the tests take their images from the top level of one registry, and use no proxy.
func useRegistry(dir, host string) error {
	const list = "promoterE2eRegistry: %[1]s\ngcRegistry: %[1]s\ngcEtcdRegistry: %[1]s\n"
	path := filepath.Join(dir, "registries.yaml")
	return errors.Join(
		os.WriteFile(path, fmt.Appendf(nil, list, host), 0o644),
		os.Setenv("KUBE_TEST_REPO_LIST", path),
		os.Setenv("NO_PROXY", "*"),
	)
}

// startEngine starts a registry and a Docker engine, and sets the environment so that later commands use them.
func startEngine(ctx context.Context, o options, dir string) (stop func(), err error) {
	config := filepath.Join(dir, "daemon.json")
	if err := errors.Join(
		os.WriteFile(config, []byte("{}"), 0o644),
		useRegistry(dir, registry),
		os.Setenv("DOCKER_HOST", engineSocket),
		os.Setenv("DOCKER_CONFIG", dir),
		os.Unsetenv("DOCKER_CONTEXT"),
		os.Unsetenv("DOCKER_TLS_VERIFY"),
		os.Unsetenv("DOCKER_CERT_PATH"),
	); err != nil {
		return nil, err
	}
	cmd := exec.Command(filepath.Join(o.tools, "registry"),
		"-listen", registry, "-source", o.source, "-programs", o.tools, "-suite", o.suite)
	stopRegistry, err := startDaemon(ctx, cmd, filepath.Join(dir, "registry.log"), "listening on")
	if err != nil {
		return nil, err
	}
	// The default cgroup driver may be systemd, which is not reachable from here.
	cmd = exec.Command("dockerd", "--config-file", config, "--host", engineSocket,
		"--data-root=/run/docker-data", "--exec-opt=native.cgroupdriver=cgroupfs")
	stopDocker, err := startDaemon(ctx, cmd, filepath.Join(dir, "dockerd.log"), "API listen on")
	if err != nil {
		stopRegistry()
		return nil, err
	}
	return func() { stopDocker(); stopRegistry() }, nil
}
