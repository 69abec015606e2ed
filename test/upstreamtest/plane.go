//go:build linux && nodes

package upstreamtest

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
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

	t       *testing.T
	config  Config
	dir     string
	running map[string]*Process // by the name of a program or etcd member
}

// Start starts etcd and the API server, and waits until they are ready.
func Start(t *testing.T, config Config) *Plane {
	p := &Plane{t: t, config: config, dir: t.TempDir(), running: map[string]*Process{}}
	p.Kubeconfig = filepath.Join(p.dir, "kubeconfig")
	token, _, err := WriteCredentials(p.dir)
	p.must(err)
	p.must(WriteKubeconfig(p.dir, fmt.Sprint("127.0.0.1:", config.APIPort), token))
	rest, err := clientcmd.BuildConfigFromFlags("", p.Kubeconfig)
	p.must(err)
	rest.QPS = -1
	p.Client, err = kubernetes.NewForConfig(rest)
	p.must(err)
	p.startEtcd()
	p.StartAPIServer()
	return p
}

func loopbackURL(port int) string { return fmt.Sprint("http://127.0.0.1:", port) }

func memberName(index int) string { return fmt.Sprint(index + 1) }

// StartMember starts or restarts the etcd member with an index in Config.Members. It does not wait for a quorum.
func (p *Plane) StartMember(index int) {
	var peers []string
	for i, m := range p.config.Members {
		peers = append(peers, memberName(i)+"="+loopbackURL(m.PeerPort))
	}
	m := p.config.Members[index]
	flags := EtcdFlags(memberName(index), loopbackURL(m.ClientPort), loopbackURL(m.PeerPort), strings.Join(peers, ","))
	p.restart(memberName(index), "etcd", append(flags, "--election-timeout=3000"))
}

func (p *Plane) startEtcd() {
	for i := range p.config.Members {
		p.StartMember(i)
	}
	p.must(p.running[memberName(0)].Await(func() error {
		return p.command("etcdctl", "--endpoints="+p.EtcdURL(), "endpoint", "health").Run()
	}))
}

// EtcdURL returns the client URL of the first member.
func (p *Plane) EtcdURL() string { return loopbackURL(p.config.Members[0].ClientPort) }

// StopMember kills the etcd member with an index in Config.Members.
func (p *Plane) StopMember(index int) { p.running[memberName(index)].Kill() }

// StartAPIServer starts or restarts kube-apiserver, and waits until it is ready.
func (p *Plane) StartAPIServer() {
	const program = "kube-apiserver"
	serving := ServingFlags(fmt.Sprint(p.config.APIPort))
	p.restart(program, program, slices.Concat(serving, APIServerFlags(p.EtcdURL()), p.config.APIFlags))
	p.must(p.running[program].Await(func() error {
		return p.Client.RESTClient().Get().AbsPath("/readyz").Timeout(timeout).Do(p.t.Context()).Error()
	}))
}

// StartComponent starts or restarts kube-controller-manager or kube-scheduler.
func (p *Plane) StartComponent(program string, flags ...string) {
	p.restart(program, program, append([]string{"--kubeconfig=kubeconfig", "--secure-port=0"}, flags...))
}

func (p *Plane) restart(name, program string, args []string) {
	if old := p.running[name]; old != nil {
		old.Kill()
	}
	process, err := Launch(name, p.command(program, args...))
	p.must(err)
	p.running[name] = process
	p.t.Cleanup(func() {
		process.Kill()
		if p.t.Failed() && p.running[name] == process {
			p.t.Log(LogTail(p.dir, name))
		}
	})
}

func (p *Plane) command(program string, args ...string) *exec.Cmd {
	file, err := filepath.Abs(filepath.Join(p.config.Tools, program))
	p.must(err)
	cmd := exec.CommandContext(p.t.Context(), file, args...)
	cmd.Dir = p.dir
	cmd.Env = []string{"HOME=" + p.dir} // etcd reads flags from variables too
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

func (p *Plane) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}
