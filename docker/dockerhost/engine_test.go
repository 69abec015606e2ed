package dockerhost

import (
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/docker/docker/api/types/container"
)

func TestConnectUsesDefaultCertificates(t *testing.T) {
	server := httptest.NewTLSServer(&fakeEngine{})
	defer server.Close()
	dir := t.TempDir()
	t.Setenv("DOCKER_HOST", "tcp://"+server.Listener.Addr().String())
	t.Setenv("DOCKER_CONFIG", dir)
	t.Setenv("DOCKER_CERT_PATH", "")
	t.Setenv("DOCKER_TLS_VERIFY", "1")
	if _, err := Connect(t.Context()); err == nil || !strings.Contains(err.Error(), "ca.pem") {
		t.Errorf("without certificates: got %v, want an error that names ca.pem", err)
	}
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	if err := os.WriteFile(filepath.Join(dir, "ca.pem"), ca, 0o600); err != nil {
		t.Fatal(err)
	}

	var engine *Engine
	deferred, err := Deferred(func() *Engine { return engine })
	if err != nil {
		t.Fatal(err)
	}
	if _, err := deferred.ServerVersion(t.Context()); !errors.Is(err, ErrNotAttached) {
		t.Errorf("a deferred client without an engine: got %v", err)
	}
	if engine, err = Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	if version, err := deferred.ServerVersion(t.Context()); err != nil || !IsPodman(version) {
		t.Errorf("a deferred client with an engine: got %v, %v", version, err)
	}
}

func TestMissingPipeHasAShortError(t *testing.T) {
	const host = "npipe:////./pipe/docker_engine"
	missing := &fs.PathError{Op: "open", Path: "//./pipe/docker_engine", Err: fs.ErrNotExist}
	err := connectError(host, fmt.Errorf("error during connect: must be run with elevated privileges: %w", missing))
	if want := "no Docker engine is running at " + host; err.Error() != want {
		t.Errorf("got %q, want %q", err, want)
	}
}

func TestCreatedIgnoresInheritedLabels(t *testing.T) {
	labels := map[string]string{LabelCluster: "0123456789abcdef", LabelRole: "container"}
	for name, want := range map[string]bool{
		"/kuberow-01234567_default_web_5e1f00aa_nginx_0": true,
		"/kuberow-01234567-5e1f00aa-nginx-0":             true, // as earlier releases named it
		"/kuberow-012345678":                             false,
		"/my-own":                                        false,
	} {
		if got := Created(container.Summary{Names: []string{name}, Labels: labels}); got != want {
			t.Errorf("Created(%s) = %v", name, got)
		}
	}
}

func TestGuessRepeatsPick(t *testing.T) {
	services := netip.MustParsePrefix("10.98.0.0/16")
	for _, used := range [][]netip.Prefix{nil, {services}} {
		want, err := pick(services, used)
		if got := Guess(services, want.Gateway); err != nil || got != want {
			t.Errorf("got %v, want %v, %v", got, want, err)
		}
	}
}
