package main

// up starts a real control plane and a kuberow side by side, with the same token
// file, service range and authorizers, and prints their addresses. It stops them
// when it is interrupted, or when the command has ended that stands after the flags and
// finds the real one in KUBECONFIG; and it removes what they kept.

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"
)

// users are who the exchanges are sent by.
const users = `admintoken,admin,admin-uid,"system:masters"
alicetoken,alice,alice-uid,"devs,readers"
bobtoken,bob,bob-uid
n1token,system:node:n1,n1-uid,"system:nodes"
n2token,system:node:n2,n2-uid,"system:nodes"
badnodetoken,system:node:n3,n3-uid
`

const kubeconfig = `apiVersion: v1
kind: Config
clusters: [{name: a, cluster: {server: "%s", insecure-skip-tls-verify: true}}]
users: [{name: a, user: {token: admintoken}}]
contexts: [{name: a, context: {cluster: a, user: a}}]
current-context: a
`

// more is what each server is started with beside its usual flags, so that an
// option of both (audit, client certificates, admission plugins) can be compared.
type more struct{ reference, own string }

type plane struct {
	dir, bin    string
	controllers bool
	manager     string // more flags for kube-controller-manager
	randomTies  bool
	more        more
	processes   []*exec.Cmd
}

func up(args []string) error {
	flags := flag.NewFlagSet("up", flag.ExitOnError)
	p := &plane{}
	flags.StringVar(&p.bin, "bin", "bin", "directory with etcd, kube-apiserver and, for -controllers, kube-controller-manager and kube-scheduler")
	own := flags.String("own", "", "the kuberow binary; if empty, only upstream is started")
	refPort := flags.Int("reference-port", 17443, "port of kube-apiserver; etcd uses the next two")
	ownPort := flags.Int("port", 16443, "port of kuberow")
	flags.BoolVar(&p.controllers, "controllers", false, "also start the controllers and the scheduler, on both sides")
	nodes := flags.Int("nodes", 0, "simulated nodes of kuberow")
	tokenFile := flags.String("token-auth-file", "", "token file for both; default: admintoken for a cluster administrator, and the users of the exchanges")
	flags.StringVar(&p.more.reference, "reference-flags", "", "more flags for kube-apiserver, separated by spaces")
	flags.StringVar(&p.manager, "manager-flags", "", "more flags for kube-controller-manager, separated by spaces")
	flags.BoolVar(&p.randomTies, "random-ties", false, "make kube-scheduler choose among equal nodes at random")
	flags.StringVar(&p.more.own, "flags", "", "more flags for kuberow, separated by spaces")
	flags.Parse(args)

	made, err := newPlane()
	if err != nil {
		return err
	}
	p.dir = made.dir
	defer p.remove()
	if *tokenFile == "" {
		*tokenFile = p.tokenFile()
	}
	if err := p.upstream(*refPort, *tokenFile); err != nil {
		return err
	}
	if *own != "" {
		if _, err := p.kuberow(*own, *ownPort, *nodes, *tokenFile); err != nil {
			return err
		}
	}
	if flags.NArg() > 0 {
		cmd := exec.Command(flags.Arg(0), flags.Args()[1:]...)
		cmd.Env = append(os.Environ(), "KUBECONFIG="+filepath.Join(p.dir, "reference.kubeconfig"))
		cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
		return cmd.Run()
	}
	fmt.Printf("ready; Ctrl-C stops. Files are in %s\n", p.dir)
	interrupted := make(chan os.Signal, 1)
	signal.Notify(interrupted, os.Interrupt, syscall.SIGTERM)
	<-interrupted
	return nil
}

// newPlane makes the directory of a plane, with a token file in it.
func newPlane() (*plane, error) {
	dir, err := os.MkdirTemp("", "reference-")
	if err != nil {
		return nil, fmt.Errorf("make directory: %w", err)
	}
	p := &plane{dir: dir}
	if err := os.WriteFile(p.tokenFile(), []byte(users), 0o600); err != nil {
		return nil, fmt.Errorf("write token file: %w", err)
	}
	return p, nil
}

func (p *plane) tokenFile() string { return filepath.Join(p.dir, "tokens.csv") }

// remove stops the servers and forgets what they kept.
func (p *plane) remove() {
	p.stop()
	os.RemoveAll(p.dir)
}

// upstream starts etcd, kube-apiserver and, if asked, what reacts to them.
func (p *plane) upstream(port int, tokenFile string) error {
	key := filepath.Join(p.dir, "sa.key")
	if err := writeKey(key); err != nil {
		return err
	}
	client, peer := fmt.Sprintf("http://127.0.0.1:%d", port+1), fmt.Sprintf("http://127.0.0.1:%d", port+2)
	if err := p.start("etcd", filepath.Join(p.bin, "etcd"), "--data-dir", filepath.Join(p.dir, "etcd"), "--unsafe-no-fsync",
		"--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", peer,
		"--initial-advertise-peer-urls", peer, "--initial-cluster", "default="+peer); err != nil {
		return err
	}
	address := fmt.Sprintf("https://127.0.0.1:%d", port)
	apiserver := append([]string{"--etcd-servers", client,
		"--bind-address", "127.0.0.1", "--advertise-address", "127.0.0.1", "--secure-port", fmt.Sprint(port), "--cert-dir", filepath.Join(p.dir, "apiserver"),
		"--authorization-mode", "Node,RBAC", "--token-auth-file", tokenFile, "--service-cluster-ip-range", "10.96.0.0/16",
		"--service-account-issuer", "https://kubernetes.default.svc", "--service-account-key-file", key, "--service-account-signing-key-file", key,
		"--allow-privileged", "--enable-bootstrap-token-auth", "--endpoint-reconciler-type", "none"}, strings.Fields(p.more.reference)...)
	if err := p.start("kube-apiserver", filepath.Join(p.bin, "kube-apiserver"), apiserver...); err != nil {
		return err
	}
	if err := wait(address); err != nil {
		return err
	}
	config := filepath.Join(p.dir, "reference.kubeconfig")
	if err := os.WriteFile(config, fmt.Appendf(nil, kubeconfig, address), 0o600); err != nil {
		return fmt.Errorf("write kubeconfig: %w", err)
	}
	fmt.Printf("reference %s  kubeconfig %s\n", address, config)
	if !p.controllers {
		return nil
	}
	const program = "kube-controller-manager"
	args := []string{"--kubeconfig", config,
		"--use-service-account-credentials", "--service-account-private-key-file", key,
		"--root-ca-file", filepath.Join(p.dir, "apiserver", "apiserver.crt"), "--leader-elect=false", "--secure-port", "0"}
	args = append(args, strings.Fields(p.manager)...)
	if err := p.start(program, filepath.Join(p.bin, program), args...); err != nil {
		return err
	}
	args = []string{"--kubeconfig", config, "--leader-elect=false", "--secure-port", "0"}
	if p.randomTies {
		file := filepath.Join(p.dir, "scheduler.yaml")
		if err := os.WriteFile(file, fmt.Appendf(nil, randomTies, config), 0o600); err != nil {
			return err
		}
		args = append(args, "--config", file)
	}
	return p.start("kube-scheduler", filepath.Join(p.bin, "kube-scheduler"), args...)
}

// kube-scheduler breaks ties by the order of its nodes, unless it has an extender. One without verbs is never called.
const randomTies = `apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection: {kubeconfig: %q, qps: 1000, burst: 1000}
extenders: [{}]
`

// kuberow starts ours and gives its address: port 0 is any free one.
func (p *plane) kuberow(binary string, port, nodes int, tokenFile string) (address string, err error) {
	controllers := "-*"
	if p.controllers {
		controllers = "*,-host-ports,-ingress,-service-lb,-resource-metrics,-volume-provisioner" // upstream's control plane has no default StorageClass
	}
	data := filepath.Join(p.dir, "kuberow")
	serve := append([]string{"serve", "--data-dir", data, "--secure-port", fmt.Sprint(port), "--token-auth-file", tokenFile,
		"--nodes", fmt.Sprint(nodes), "--container-runtime", "simulated", "--pod-simulation=ready", "--controllers=" + controllers}, strings.Fields(p.more.own)...)
	if err := p.start("kuberow", binary, serve...); err != nil {
		return "", err
	}
	config := filepath.Join(data, "kubeconfig")
	if address, err = addressIn(config); err == nil {
		fmt.Printf("kuberow   %s  kubeconfig %s\n", address, config)
		err = wait(address)
	}
	if err != nil {
		said, _ := os.ReadFile(filepath.Join(p.dir, "kuberow.log"))
		return "", fmt.Errorf("%w; server log:\n%s", err, said)
	}
	return address, nil
}

var serverLine = regexp.MustCompile(`(?m)^ *server: (\S+)$`)

// addressIn waits for a server to write its kubeconfig.
func addressIn(config string) (string, error) {
	for deadline := time.Now().Add(startPatience); ; time.Sleep(50 * time.Millisecond) {
		text, err := os.ReadFile(config)
		if m := serverLine.FindSubmatch(text); m != nil {
			return string(m[1]), nil
		}
		if time.Now().After(deadline) {
			return "", fmt.Errorf("wait for the address in %s: %w", config, err)
		}
	}
}

// start runs a program with its output in a file of the directory.
func (p *plane) start(name string, program string, args ...string) error {
	log, err := os.Create(filepath.Join(p.dir, name+".log"))
	if err != nil {
		return fmt.Errorf("create log for %s: %w", name, err)
	}
	defer log.Close()
	cmd := exec.Command(program, args...)
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", name, err)
	}
	p.processes = append(p.processes, cmd)
	return nil
}

// stop ends what was started, the last first.
func (p *plane) stop() {
	for i := len(p.processes) - 1; i >= 0; i-- {
		cmd := p.processes[i]
		cmd.Process.Signal(syscall.SIGTERM)
		killer := time.AfterFunc(5*time.Second, func() { cmd.Process.Kill() })
		cmd.Wait()
		killer.Stop()
	}
	p.processes = nil
}

// startPatience bounds the start of a server: many start at once, and a busy machine is slow.
const startPatience = 5 * time.Minute

// wait returns when a server says that it is ready.
func wait(address string) error {
	for deadline := time.Now().Add(startPatience); ; time.Sleep(50 * time.Millisecond) {
		resp, err := client.Get(address + "/readyz")
		if err == nil {
			resp.Body.Close()
			if resp.StatusCode == http.StatusOK {
				return nil
			}
			err = fmt.Errorf("status %d", resp.StatusCode)
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("wait for %s: %w", address, err)
		}
	}
}

// writeKey makes the key that signs service account tokens.
func writeKey(name string) error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return fmt.Errorf("make key: %w", err)
	}
	der, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		return fmt.Errorf("encode key: %w", err)
	}
	if err := os.WriteFile(name, pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}), 0o600); err != nil {
		return fmt.Errorf("write key: %w", err)
	}
	return nil
}
