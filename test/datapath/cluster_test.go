// Package datapath tests and measures real traffic between Docker pods.
package datapath

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/client"
	"github.com/docker/docker/pkg/stdcopy"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/docker/dockertest"
	"kuberow/server/datadir"
	"kuberow/test/e2e"
)

const (
	peerImage = "kuberow.test/peer:1"
	patience  = 2 * time.Minute
)

var importPeer = sync.OnceValue(func() error {
	dir, err := os.MkdirTemp("", "peer")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	build := exec.Command("go", "build", "-ldflags=-s -w", "-o", dir, "./testdata/peer")
	build.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux")
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return dockertest.Program(context.Background(), peerImage, filepath.Join(dir, "peer"))
})

// cluster is a kuberow process. Its methods fail the test on errors.
type cluster struct {
	testing.TB
	binary string
	dir    string
	flags  []string     // more flags for each start
	server *e2e.Process // nil while it is stopped
	log    bytes.Buffer // of the servers that have exited
	api    *kubernetes.Clientset
	engine *client.Client
}

func newCluster(t testing.TB, env ...string) *cluster {
	return newClusterOf(t, e2e.Kuberow(t), nil, env...)
}

func newClusterOf(t testing.TB, binary string, flags []string, env ...string) *cluster {
	if os.Getenv("KUBEROW_E2E") == "" || !dockertest.Answers(t) {
		t.Skip("needs Docker and the binaries that make test builds")
	}
	engine, err := client.NewClientWithOpts(client.FromEnv, client.WithAPIVersionNegotiation())
	c := &cluster{TB: t, binary: binary, flags: flags, dir: t.TempDir(), engine: engine}
	c.check(errors.Join(err, importPeer()))
	t.Cleanup(func() {
		c.kill()
		if t.Failed() {
			requests := regexp.MustCompile(`(?m)^(\d| ).*\n`)
			t.Logf("server log:\n%s", requests.ReplaceAll(c.log.Bytes(), nil))
		}
		c.check(errors.Join(engine.Close(), dockertest.RemoveAll(context.Background(), c.label())))
	})
	c.start(env...)
	return c
}

func (c *cluster) start(env ...string) {
	cmd := exec.Command(c.binary, "serve", "--data-dir", c.dir, "--container-runtime=docker",
		"--secure-port=0", "--unsafe-no-fsync")
	cmd.Args = append(cmd.Args, c.flags...)
	cmd.Env = append(os.Environ(), env...)
	var err error
	c.server, err = e2e.Start(cmd)
	c.check(err)
	_, err = c.server.Await(e2e.Ready)
	c.check(err)
	c.eventually(func() error {
		config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(c.dir, "kubeconfig"))
		if err != nil {
			return err
		}
		config.QPS = -1
		c.api = kubernetes.NewForConfigOrDie(config)
		_, err = c.api.CoreV1().ServiceAccounts("default").Get(c.Context(), "default", metav1.GetOptions{})
		return err
	})
}

func (c *cluster) kill() {
	if c.server != nil {
		c.server.Kill()
		c.log.WriteString(c.server.Output())
		c.server = nil
	}
}

func (c *cluster) check(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *cluster) eventually(try func() error) {
	c.Helper()
	var last error
	_ = wait.PollUntilContextTimeout(c.Context(), 100*time.Millisecond, patience, true,
		func(context.Context) (bool, error) {
			last = try()
			return last == nil, nil
		})
	c.check(last)
}

func (c *cluster) kubectlCommand(args ...string) *exec.Cmd {
	flags := []string{"--kubeconfig", filepath.Join(c.dir, "kubeconfig"), "--cache-dir", filepath.Join(c.dir, "cache")}
	return exec.CommandContext(c.Context(), e2e.Kubectl(c), append(flags, args...)...)
}

func (c *cluster) kubectl(args string) string {
	c.Helper()
	out, err := c.kubectlCommand(strings.Fields(args)...).CombinedOutput()
	if err != nil {
		c.Fatalf("kubectl %s: %v: %s", args, err, out)
	}
	return string(out)
}

func (c *cluster) label() string {
	label, err := datadir.DockerLabel(c.dir)
	c.check(err)
	return label
}

func (c *cluster) agentID() string { return c.container(filters.Arg("name", "-agent$")) }

func (c *cluster) container(matching ...filters.KeyValuePair) string {
	only := filters.NewArgs(append(matching, filters.Arg("label", c.label()))...)
	found, err := c.engine.ContainerList(c.Context(), container.ListOptions{Filters: only})
	if err != nil || len(found) != 1 {
		c.Fatalf("%d containers match %v, error %v", len(found), matching, err)
	}
	return found[0].ID
}

var (
	ports     = []int32{80, 81, 90}
	protocols = []corev1.Protocol{corev1.ProtocolTCP, corev1.ProtocolUDP}
)

func portName(protocol corev1.Protocol, i int) string {
	return fmt.Sprintf("%s-%d", strings.ToLower(string(protocol)), i%len(ports))
}

// peer returns a pod. Which number a port name stands for depends on the pod's name.
func peer(namespace, name, app string) *corev1.Pod {
	main := corev1.Container{
		Name: "peer", Image: peerImage,
		Env: []corev1.EnvVar{{Name: "SSL_CERT_FILE", Value: "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt"}},
		ReadinessProbe: &corev1.Probe{PeriodSeconds: 1, FailureThreshold: 600, ProbeHandler: corev1.ProbeHandler{
			HTTPGet: &corev1.HTTPGetAction{Port: intstr.FromInt32(8080)},
		}},
	}
	for _, protocol := range protocols {
		for i, port := range ports {
			main.Ports = append(main.Ports,
				corev1.ContainerPort{Name: portName(protocol, i+int(name[0])), Protocol: protocol, ContainerPort: port})
		}
	}
	labels := map[string]string{"name": name, "app": app}
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, Labels: labels},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{main}},
	}
}

func (c *cluster) create(pods ...*corev1.Pod) {
	for _, pod := range pods {
		c.eventually(func() error { // a new namespace has no service account yet
			_, err := c.api.CoreV1().Pods(pod.Namespace).Create(c.Context(), pod, metav1.CreateOptions{})
			return err
		})
	}
}

func (c *cluster) run(pods ...*corev1.Pod) {
	c.create(pods...)
	c.await(pods...)
}

// await waits until pods are ready or have succeeded, and fills in their status.
func (c *cluster) await(pods ...*corev1.Pod) {
	for _, pod := range pods {
		c.eventually(func() error {
			got, err := c.api.CoreV1().Pods(pod.Namespace).Get(c.Context(), pod.Name, metav1.GetOptions{})
			c.check(err)
			if pod.Status = got.Status; !ready(pod) && pod.Status.Phase != corev1.PodSucceeded {
				return fmt.Errorf("pod %s is not ready: %v", pod.Name, pod.Status)
			}
			return nil
		})
	}
}

func ready(pod *corev1.Pod) bool {
	return len(pod.Status.ContainerStatuses) > 0 && pod.Status.ContainerStatuses[0].Ready
}

// expose creates a Service that maps TCP and UDP port 8 to port 80.
func (c *cluster) expose(namespace, name, key, value string) *corev1.Service {
	service := &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: corev1.ServiceSpec{Selector: map[string]string{key: value}},
	}
	for _, protocol := range protocols {
		service.Spec.Ports = append(service.Spec.Ports, corev1.ServicePort{
			Name: portName(protocol, 0), Protocol: protocol, Port: 8, TargetPort: intstr.FromInt32(80),
		})
	}
	service, err := c.api.CoreV1().Services(namespace).Create(c.Context(), service, metav1.CreateOptions{})
	c.check(err)
	return service
}

// connect makes connections from a pod concurrently, and returns their outcomes.
func (c *cluster) connect(from *corev1.Pod, connections ...string) []string {
	c.Helper()
	out, err := c.api.CoreV1().RESTClient().Post().Namespace(from.Namespace).Resource("pods").Name(from.Name + ":8080").
		SubResource("proxy").Suffix("connect").Body([]byte(strings.Join(connections, "\n"))).DoRaw(c.Context())
	c.check(err)
	return strings.Split(string(out), "\n")
}

// expect waits until the outcome of a connection matches a pattern. It works without the server.
func (c *cluster) expect(from *corev1.Pod, connection, pattern string) {
	c.Helper()
	id := strings.TrimPrefix(from.Status.ContainerStatuses[0].ContainerID, "docker://")
	c.eventually(func() error {
		options := container.ExecOptions{Cmd: []string{"/program", connection + " 1s"}, AttachStdout: true}
		created, err := c.engine.ContainerExecCreate(c.Context(), id, options)
		c.check(err)
		stream, err := c.engine.ContainerExecAttach(c.Context(), created.ID, container.ExecAttachOptions{})
		c.check(err)
		defer stream.Close()
		var out bytes.Buffer
		_, err = stdcopy.StdCopy(&out, &out, stream.Reader)
		if !regexp.MustCompile(pattern).Match(out.Bytes()) {
			return fmt.Errorf("%s from %s: got %q, want %q", connection, from.Name, &out, pattern)
		}
		return err
	})
}

// settle waits until every pod's rules reflect all earlier writes, which the agent installs before DNS records. No
// policy may isolate the observer.
func (c *cluster) settle(observer *corev1.Pod) {
	name := fmt.Sprintf("marker-%d", time.Now().UnixNano())
	c.expose(observer.Namespace, name, "name", observer.Name)
	c.expect(observer, fmt.Sprintf("tcp %s.%s.svc.cluster.local.:8", name, observer.Namespace), "^ok")
	c.check(c.api.CoreV1().Services(observer.Namespace).Delete(c.Context(), name, metav1.DeleteOptions{}))
}
