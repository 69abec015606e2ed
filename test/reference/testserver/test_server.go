// Package testserver takes the place of the package of that name in a copy of k8s.io/apiserver (make storage-tests), so that Kubernetes' own tests
// of its storage run on the program that ETCD_UNDER_TEST names, and not on an etcd inside of them.
package testserver

import (
	"context"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	storagetesting "k8s.io/apiserver/pkg/storage/testing"
)

func freeURL(t testing.TB) url.URL {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return url.URL{Scheme: "http", Host: l.Addr().String()}
}

// newTestConfig names a free address; what else tests set in it becomes flags of etcd's names.
func newTestConfig(t testing.TB) *embed.Config {
	cfg := embed.NewConfig()
	client, peer := freeURL(t), freeURL(t)
	cfg.ListenClientUrls, cfg.AdvertiseClientUrls = []url.URL{client}, []url.URL{client}
	cfg.ListenPeerUrls, cfg.AdvertisePeerUrls = []url.URL{peer}, []url.URL{peer}
	cfg.InitialCluster = cfg.InitialClusterFromName(cfg.Name)
	cfg.Dir = t.TempDir()
	return cfg
}

// RunEtcd starts $ETCD_UNDER_TEST (a command with etcd's flags; its first words may be a subcommand) and connects to it.
func RunEtcd(t testing.TB, tweaks ...func(*embed.Config)) *kubernetes.Client {
	t.Helper()
	cfg := newTestConfig(t)
	for _, tweak := range tweaks {
		tweak(cfg)
	}
	at, peer := cfg.ListenClientUrls[0].String(), cfg.ListenPeerUrls[0].String()
	args := []string{"-c", `exec $ETCD_UNDER_TEST "$@"`, "sh",
		"--data-dir", filepath.Join(cfg.Dir, "data"), "--listen-client-urls", at, "--advertise-client-urls", at,
		"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", "default=" + peer}
	if cfg.WatchProgressNotifyInterval > 0 {
		args = append(args, "--watch-progress-notify-interval", cfg.WatchProgressNotifyInterval.String())
	}
	tls := cfg.ClientTLSInfo
	if !tls.Empty() {
		args = append(args, "--cert-file", tls.CertFile, "--key-file", tls.KeyFile)
		if tls.TrustedCAFile != "" {
			args = append(args, "--trusted-ca-file", tls.TrustedCAFile)
		}
	}
	cmd := exec.Command("/bin/sh", args...)
	if log, err := os.OpenFile(os.Getenv("ETCD_LOG"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600); err == nil {
		cmd.Stderr = log
		defer log.Close()
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Process.Kill(); cmd.Wait() })
	tlsConfig, err := tls.ClientConfig()
	if err != nil {
		t.Fatal(err)
	}
	if tls.Empty() {
		tlsConfig = nil
	}
	deadline := time.Now().Add(time.Minute)
	for { // a client that is refused once waits a second
		conn, err := net.Dial("tcp", cfg.ListenClientUrls[0].Host)
		if err == nil {
			conn.Close()
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("the server under test does not listen: %v", err)
		}
		time.Sleep(5 * time.Millisecond)
	}
	client, err := kubernetes.New(clientv3.Config{TLS: tlsConfig, Endpoints: []string{at}, DialTimeout: 10 * time.Second, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	for ; ; time.Sleep(20 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		err := warmUp(ctx, client)
		cancel()
		if err == nil {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("the server under test does not answer: %v", err)
		}
	}
	recorder := storagetesting.NewKubernetesRecorder(client.Kubernetes)
	client.KV = storagetesting.NewKVRecorder(client.KV, recorder)
	client.Kubernetes = recorder
	return client
}

// warmUp writes and reads without adding a revision. Some tests allow a request only 100 ms, but kuberow's first write
// waits until the views are installed, and the next read parses them.
func warmUp(ctx context.Context, client *kubernetes.Client) error {
	lease, err := client.Grant(ctx, 60)
	if err != nil {
		return err
	}
	if _, err := client.Revoke(ctx, lease.ID); err != nil {
		return err
	}
	_, err = client.KV.Get(ctx, "health", clientv3.WithPrefix())
	return err
}
