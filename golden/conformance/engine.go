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

// startEngine starts a registry and a Docker engine, and sets the environment so that later commands use them.
func startEngine(ctx context.Context, o options, dir string) (stop func(), err error) {
	config, registries := filepath.Join(dir, "daemon.json"), filepath.Join(dir, "registries.yaml")
	const list = "promoterE2eRegistry: %[1]s\ngcRegistry: %[1]s\ngcEtcdRegistry: %[1]s\n"
	if err := errors.Join(
		os.WriteFile(config, []byte("{}"), 0o644),
		os.WriteFile(registries, fmt.Appendf(nil, list, registry), 0o644),
		os.Setenv("KUBE_TEST_REPO_LIST", registries),
		os.Setenv("DOCKER_HOST", engineSocket),
		os.Setenv("DOCKER_CONFIG", dir),
		os.Setenv("NO_PROXY", "*"),
		os.Unsetenv("DOCKER_CONTEXT"),
		os.Unsetenv("DOCKER_TLS_VERIFY"),
		os.Unsetenv("DOCKER_CERT_PATH"),
	); err != nil {
		return nil, err
	}
	cmd := exec.Command(filepath.Join(o.tools, "registry"),
		"-listen", registry, "-source", o.source, "-programs", o.tools)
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
