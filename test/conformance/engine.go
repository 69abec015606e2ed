package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// registryVariable is set by .ci/isolate, to an address from which its engine may pull.
const registryVariable = "KUBEROW_REGISTRY"

// registry returns the address of the stand-in images. The port is free, because the run has its own network.
func registry() string {
	host, _, _ := strings.Cut(os.Getenv(registryVariable), ":")
	return host + ":5000"
}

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

// startRegistry serves the stand-in images to the engine of .ci/isolate, and makes the tests use them.
func startRegistry(ctx context.Context, o options, dir string) (stop func(), err error) {
	if err := errors.Join(useRegistry(dir, registry()), os.Setenv("DOCKER_CONFIG", dir)); err != nil {
		return nil, err
	}
	cmd := exec.Command(filepath.Join(o.tools, "registry"),
		"-listen", registry(), "-source", o.source, "-programs", o.tools, "-suite", o.suite)
	return startDaemon(ctx, cmd, filepath.Join(dir, "registry.log"), "listening on")
}

// saveEngineLog copies the log of .ci/isolate's engine, which would disappear with its namespaces.
func saveEngineLog(dir string) {
	text, err := os.ReadFile("/run/engine.log")
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "engine.log"), text, 0o644)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "conformance: save the engine's log:", err)
	}
}
