//go:build linux && nodes

// Package upstreamtest runs upstream's control plane on loopback, without nodes, for tests that compare it with
// kuberow.
package upstreamtest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/keyutil"
)

const (
	apiServerFlags = `--bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none
		--service-cluster-ip-range=10.96.0.0/16 --cert-dir=. --token-auth-file=tokens.csv
		--service-account-issuer=test --service-account-key-file=sa.key --service-account-signing-key-file=sa.key`

	kubeconfig = `
clusters: [{name: test, cluster: {server: 'https://127.0.0.1:%d', certificate-authority: apiserver.crt}}]
users: [{name: test, user: {token: test}}]
contexts: [{name: test, context: {cluster: test, user: test}}]
current-context: test
`
	logTailBytes = 600
)

// Config describes a control plane.
type Config struct {
	Tools    string   // the directory of upstream's programs
	Members  []Member // the API server uses the first
	APIPort  int
	APIFlags []string // in addition to those that it needs to start
}

// Member has the ports of an etcd member.
type Member struct{ ClientPort, PeerPort int }

// Plane is a control plane that runs until its test ends.
type Plane struct {
	Kubeconfig string // the path of an administrator's
	Client     *kubernetes.Clientset

	t      *testing.T
	config Config
	dir    string
	stops  map[string]func() // by the name of a program or etcd member
}

// Start starts etcd and the API server, and waits until they are ready.
func Start(t *testing.T, config Config) *Plane {
	p := &Plane{t: t, config: config, dir: t.TempDir(), stops: map[string]func(){}}
	p.Kubeconfig = filepath.Join(p.dir, "kubeconfig")
	key, err := keyutil.MakeEllipticPrivateKeyPEM()
	p.must(err)
	for name, text := range map[string]string{
		"sa.key":     string(key),
		"tokens.csv": "test,admin,admin,system:masters\n",
		"kubeconfig": fmt.Sprintf(kubeconfig, config.APIPort),
	} {
		p.must(os.WriteFile(filepath.Join(p.dir, name), []byte(text), 0o600))
	}
	p.startEtcd()
	p.StartAPIServer()
	return p
}

func loopbackURL(port int) string { return fmt.Sprint("http://127.0.0.1:", port) }

func memberName(index int) string { return fmt.Sprint(index + 1) }

func (p *Plane) startEtcd() {
	var peers []string
	for i, m := range p.config.Members {
		peers = append(peers, memberName(i)+"="+loopbackURL(m.PeerPort))
	}
	for i, m := range p.config.Members {
		client := loopbackURL(m.ClientPort)
		peer := loopbackURL(m.PeerPort)
		p.stops[memberName(i)] = p.start("etcd", "--name="+memberName(i), "--election-timeout=3000",
			"--listen-client-urls="+client, "--advertise-client-urls="+client,
			"--listen-peer-urls="+peer, "--initial-advertise-peer-urls="+peer,
			"--initial-cluster="+strings.Join(peers, ","))
	}
	p.await("etcd", func(ctx context.Context) error {
		return p.command(ctx, "etcdctl", "--endpoints="+p.EtcdURL(), "endpoint", "health").Run()
	})
}

// EtcdURL returns the client URL of the first member.
func (p *Plane) EtcdURL() string { return loopbackURL(p.config.Members[0].ClientPort) }

// StopMember kills the etcd member with an index in Config.Members.
func (p *Plane) StopMember(index int) { p.stops[memberName(index)]() }

// StartAPIServer starts or restarts kube-apiserver, and waits until it is ready.
func (p *Plane) StartAPIServer() {
	addresses := []string{"--etcd-servers=" + p.EtcdURL(), fmt.Sprint("--secure-port=", p.config.APIPort)}
	p.restart("kube-apiserver", slices.Concat(addresses, strings.Fields(apiServerFlags), p.config.APIFlags))
	p.await("kube-apiserver", p.connect)
}

// connect loads the kubeconfig each time, because the API server creates the certificate that it names.
func (p *Plane) connect(ctx context.Context) error {
	config, err := clientcmd.BuildConfigFromFlags("", p.Kubeconfig)
	if err != nil {
		return err
	}
	config.QPS = -1
	if p.Client, err = kubernetes.NewForConfig(config); err != nil {
		return err
	}
	return p.Client.RESTClient().Get().AbsPath("/readyz").Do(ctx).Error()
}

// StartComponent starts or restarts kube-controller-manager or kube-scheduler.
func (p *Plane) StartComponent(program string, flags ...string) {
	p.restart(program, append([]string{"--kubeconfig=kubeconfig", "--secure-port=0"}, flags...))
}

func (p *Plane) restart(program string, args []string) {
	if stop := p.stops[program]; stop != nil {
		stop()
	}
	p.stops[program] = p.start(program, args...)
}

func (p *Plane) start(program string, args ...string) (stop func()) {
	var log strings.Builder
	ctx, kill := context.WithCancel(p.t.Context())
	cmd := p.command(ctx, program, args...)
	cmd.Stderr = &log
	p.must(cmd.Start())
	stop = func() {
		kill()
		_ = cmd.Wait() // it reports the kill, or an earlier call
	}
	p.t.Cleanup(func() {
		stop()
		if p.t.Failed() {
			p.t.Logf("the log of %s ends with:\n%s", program, log.String()[max(0, log.Len()-logTailBytes):])
		}
	})
	return stop
}

func (p *Plane) command(ctx context.Context, program string, args ...string) *exec.Cmd {
	file, err := filepath.Abs(filepath.Join(p.config.Tools, program))
	p.must(err)
	cmd := exec.CommandContext(ctx, file, args...)
	cmd.Dir = p.dir
	cmd.Env = []string{"HOME=" + p.dir} // etcd reads flags from variables too
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

func (p *Plane) await(program string, check func(context.Context) error) {
	var last error
	ready := func(ctx context.Context) (bool, error) {
		last = check(ctx)
		return last == nil, nil
	}
	if wait.PollUntilContextTimeout(p.t.Context(), 300*time.Millisecond, 5*time.Minute, true, ready) != nil {
		p.t.Fatalf("%s is not ready: %v", program, last)
	}
}

func (p *Plane) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}
