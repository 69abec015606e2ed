package dockerhost

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/docker/docker/client"
	"github.com/docker/go-connections/tlsconfig"

	"kuberow/internal/base/textfile"
)

// clientOptions selects the engine as the docker command does: DOCKER_HOST, then DOCKER_CONTEXT, then the current
// context, then the default socket.
func clientOptions() ([]client.Opt, error) {
	if host := os.Getenv(client.EnvOverrideHost); host != "" {
		if err := checkScheme(host); err != nil {
			return nil, err
		}
		options, err := defaultTLS(host)
		return append(options, client.FromEnv), err
	}
	dir := configDir()
	name := os.Getenv("DOCKER_CONTEXT")
	if name == "" && dir != "" {
		var config struct{ CurrentContext string }
		err := readJSON(filepath.Join(dir, "config.json"), &config)
		// sudo docker often leaves a file that only root can read. The docker command ignores it too.
		if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
			return nil, fmt.Errorf("read the Docker settings: %w", err)
		}
		name = config.CurrentContext
	}
	if name == "" || name == "default" {
		return []client.Opt{client.FromEnv}, nil
	}
	options, err := contextOptions(filepath.Join(dir, "contexts"), name)
	if err != nil {
		return nil, fmt.Errorf("use the Docker context %q: %w", name, err)
	}
	return options, nil
}

// optionsFor selects a host, such as unix:///run/docker.sock, or a context.
func optionsFor(name string) ([]client.Opt, error) {
	switch {
	case name == "":
		return clientOptions()
	case name == "default":
		return []client.Opt{client.FromEnv}, nil
	case strings.Contains(name, "://"):
		if err := checkScheme(name); err != nil {
			return nil, err
		}
		options, err := defaultTLS(name)
		return append(options, client.WithTLSClientConfigFromEnv(), client.WithHost(name)), err
	}
	options, err := contextOptions(filepath.Join(configDir(), "contexts"), name)
	if err != nil {
		return nil, fmt.Errorf("use the Docker context %q: %w", name, err)
	}
	return options, nil
}

// defaultTLS uses the certificates in the docker command's directory. FromEnv reads only those in DOCKER_CERT_PATH.
func defaultTLS(host string) ([]client.Opt, error) {
	verify := os.Getenv(client.EnvTLSVerify) != ""
	wantsTLS := verify || os.Getenv("DOCKER_TLS") != ""
	if !wantsTLS || !strings.HasPrefix(host, "tcp://") || os.Getenv(client.EnvOverrideCertPath) != "" {
		return nil, nil
	}
	if _, err := os.Stat(filepath.Join(configDir(), "ca.pem")); verify && err != nil {
		return nil, fmt.Errorf("DOCKER_TLS_VERIFY needs the engine's CA certificate: %w; set DOCKER_CERT_PATH", err)
	}
	return tlsOptions(configDir(), !verify)
}

func configDir() string {
	if dir := os.Getenv("DOCKER_CONFIG"); dir != "" {
		return dir
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return ""
	}
	return filepath.Join(home, ".docker")
}

// contextOptions reads a context from the docker command's store, which files it under the hash of its name.
func contextOptions(store, name string) ([]client.Opt, error) {
	hash := fmt.Sprintf("%x", sha256.Sum256([]byte(name)))
	var meta struct {
		Endpoints struct {
			Docker struct {
				Host          string
				SkipTLSVerify bool
			}
		}
	}
	if err := readJSON(filepath.Join(store, "meta", hash, "meta.json"), &meta); errors.Is(err, fs.ErrNotExist) {
		return nil, errors.New("it does not exist; see docker context ls")
	} else if err != nil {
		return nil, err
	}
	endpoint := meta.Endpoints.Docker
	options, err := tlsOptions(filepath.Join(store, "tls", hash, "docker"), endpoint.SkipTLSVerify)
	if err != nil {
		return nil, err
	}
	return append(options, client.WithHost(endpoint.Host), client.WithVersionFromEnv()), checkScheme(endpoint.Host)
}

func tlsOptions(dir string, skipVerify bool) ([]client.Opt, error) {
	optional := func(name string) string {
		path := filepath.Join(dir, name)
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			return ""
		}
		return path
	}
	files := tlsconfig.Options{
		CAFile: optional("ca.pem"), CertFile: optional("cert.pem"), KeyFile: optional("key.pem"),
		InsecureSkipVerify: skipVerify, ExclusiveRootPools: true,
	}
	if files.CAFile == "" && files.CertFile == "" && !skipVerify {
		return nil, nil
	}
	config, err := tlsconfig.Client(files)
	secure := &http.Client{Transport: &http.Transport{TLSClientConfig: config}, CheckRedirect: client.CheckRedirect}
	return []client.Opt{client.WithHTTPClient(secure)}, err
}

func checkScheme(host string) error {
	if strings.HasPrefix(host, "ssh://") {
		return fmt.Errorf("%s: ssh is not supported; forward the engine's socket with ssh -L and set DOCKER_HOST", host)
	}
	return nil
}

func readJSON(path string, into any) error {
	text, err := textfile.Read(path)
	if err != nil || len(bytes.TrimSpace(text)) == 0 {
		return err
	}
	if err := json.Unmarshal(text, into); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// ErrNotAttached is the error of every request to a deferred client that has no engine yet.
var ErrNotAttached = errors.New("the cluster's Docker engine has not been found yet")

// Deferred returns a client that sends its requests to the engine that current returns, and fails while that is nil.
// The address cannot be resolved in advance: Docker Desktop and colima select their context only when they start.
func Deferred(current func() *Engine) (*client.Client, error) {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		if engine := current(); engine != nil {
			return engine.Dialer()(ctx) // includes TLS
		}
		return nil, ErrNotAttached
	}
	through := &http.Client{Transport: &http.Transport{DialContext: dial}, CheckRedirect: client.CheckRedirect}
	return client.NewClientWithOpts(client.WithHost("tcp://docker"), client.WithHTTPClient(through),
		client.WithVersionFromEnv(), client.WithAPIVersionNegotiation())
}
