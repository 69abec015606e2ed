package datapath

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/client"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

const (
	apiHealth = "get https://kubernetes.default.svc/livez"
	dropped   = "timeout|deadline"
)

// shop is a cluster in which the Service web selects the pods a and b.
type shop struct {
	*cluster
	a, b, client *corev1.Pod
}

func TestDataPath(t *testing.T) {
	t.Parallel()
	s := shop{newCluster(t), peer("default", "a", "web"), peer("default", "b", "web"), peer("default", "c", "client")}
	s.expose("default", "web", "app", "web")
	s.run(s.a, s.b, s.client)
	s.checkClusterIPs()
	s.checkAffinity()
	s.checkUDPFlows()
	s.checkExternalAddresses()
	s.checkProbes()
	s.checkPortForward(s.a)
	s.checkPolicyPrecedesContainers()
	s.checkRestarts()
	s.checkSandboxReplacement()
}

func (s shop) checkClusterIPs() {
	s.expose("default", "empty", "app", "none")
	for _, network := range []string{"tcp", "udp"} {
		s.expect(s.client, network+" web:8", "^ok a "+s.client.Status.PodIP+"$")
		s.expect(s.client, network+" web:8", "^ok b ")
		s.expect(s.a, network+" web:8", "^ok a ")
		s.expect(s.client, network+" empty:8", ":8: .*connection refused")
	}
	s.expect(s.client, apiHealth, "^ok$")
}

func (s shop) checkAffinity() {
	backends := func() []string {
		s.settle(s.client)
		first := s.connect(s.client, "tcp web:8 1m")
		return slices.Compact(append(first, s.connect(s.client, slices.Repeat([]string{"tcp web:8 1m"}, 40)...)...))
	}
	s.kubectl(`patch service web -p {"spec":{"sessionAffinity":"ClientIP"}}`)
	before := backends()
	s.kubectl("label pod c app=web --overwrite")
	if after := backends(); len(before) != 1 || !slices.Equal(before, after) {
		s.Errorf("with affinity, reached %q, and after adding an endpoint %q", before, after)
	}
	s.kubectl("label pod c app=client --overwrite")
	s.kubectl(`patch service web -p {"spec":{"sessionAffinity":"None"}}`)
	if got := backends(); len(got) == 1 {
		s.Errorf("without affinity, reached only %q", got)
	}
}

func (s shop) checkUDPFlows() {
	s.expect(s.client, "udp-flow empty:8", "connection refused")
	for _, name := range []string{"a", "b"} {
		s.kubectl("set selector service empty name=" + name)
		s.expect(s.client, "udp-flow empty:8", "^ok "+name)
	}
}

func (s shop) checkExternalAddresses() {
	host := peer("default", "host", "client")
	host.Spec.HostNetwork = true
	host.Spec.DNSPolicy = corev1.DNSClusterFirstWithHostNet
	main := &host.Spec.Containers[0]
	main.Ports = nil
	main.ReadinessProbe = nil
	main.Env = append(main.Env, corev1.EnvVar{Name: "CLIENT_ONLY", Value: "1"})
	s.run(host)
	s.kubectl(`patch service web -p {"spec":{"type":"NodePort"}}`)
	s.kubectl("expose pod a --port 8080")
	s.kubectl("create ingress a --default-backend a:8080")
	s.kubectl("wait ingress/a --timeout 2m --for jsonpath={.status.loadBalancer.ingress[0].ip}")
	ingress := s.kubectl("get ingress a -o jsonpath={.status.loadBalancer.ingress[0].ip}")
	nodePorts := strings.Fields(s.kubectl("get service web -o jsonpath={..nodePort}"))
	for _, from := range []*corev1.Pod{s.client, host} {
		for i, network := range []string{"tcp ", "udp "} {
			s.expect(from, network+from.Status.HostIP+":"+nodePorts[i], "^ok [ab]")
			s.expect(from, network+"web:8", "^ok [ab]")
		}
		s.expect(from, apiHealth, "^ok$")
		s.expect(from, "get http://"+ingress, "^ok a "+from.Status.PodIP+"$")
	}
}

func (s shop) checkProbes() {
	loopback := peer("default", "loopback", "client")
	remote := peer("default", "remote", "client")
	loopback.Spec.Containers[0].ReadinessProbe.ProbeHandler = corev1.ProbeHandler{
		TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt32(7000)},
	}
	remote.Spec.Containers[0].ReadinessProbe.HTTPGet.Host = s.a.Status.PodIP
	s.create(loopback)
	s.run(remote)
	s.eventually(func() error {
		events := s.kubectl("get events --field-selector involvedObject.name=loopback " +
			"-o jsonpath={.items[?(@.count>1)].message}")
		if !strings.Contains(events, "connection refused") {
			return errors.New("the probe of a server on the pod's loopback did not fail repeatedly")
		}
		return nil
	})
}

func (c *cluster) checkPortForward(pod *corev1.Pod) {
	forward := c.kubectlCommand("port-forward", "--address=127.0.0.1", pod.Name, ":7000")
	out, err := forward.StdoutPipe()
	c.check(errors.Join(err, forward.Start()))
	defer func() {
		_ = forward.Process.Kill()
		_ = forward.Wait()
	}()
	var address string
	_, err = fmt.Fscanf(out, "Forwarding from %s", &address)
	c.check(err)
	conn, err := net.Dial("tcp", address)
	c.check(err)
	defer conn.Close()
	c.check(errors.Join(conn.SetDeadline(time.Now().Add(patience)), conn.(*net.TCPConn).CloseWrite()))
	if reply, err := io.ReadAll(conn); string(reply) != "ok "+pod.Name+" 127.0.0.1" {
		c.Errorf("port-forward returned %q, error %v", reply, err)
	}
}

func (s shop) checkPolicyPrecedesContainers() {
	s.kubectl("create -f testdata/isolate.yaml")
	eager := peer("default", "eager", "isolated")
	eager.Spec.RestartPolicy = corev1.RestartPolicyNever
	eager.Spec.Containers[0].Args = []string{
		"tcp " + s.a.Status.PodIP + ":80 300ms", "get https://$(KUBERNETES_SERVICE_HOST)/livez 300ms",
	}
	s.run(eager)
	if log := s.kubectl("logs eager"); strings.Count(log, "failed: ") != 2 {
		s.Errorf("the first connections of an isolated pod: %s", log)
	}
}

func (s shop) checkRestarts() {
	toB := "tcp " + s.b.Status.PodIP + ":80"
	s.kubectl("label pod b app=isolated --overwrite")
	s.settle(s.client)
	agent := s.agentID()
	s.kill()
	s.expect(s.client, "tcp web:8", "^ok a")
	s.expect(s.client, toB, dropped)
	s.expect(s.client, apiHealth, "connection refused")

	s.start()
	s.expect(s.client, apiHealth, "^ok$")
	if s.agentID() != agent {
		s.Error("the server replaced the running agent")
	}

	s.check(s.engine.ContainerKill(s.Context(), agent, "KILL"))
	s.expect(s.client, toB, dropped)
	s.kubectl("delete networkpolicy isolate")
	s.expect(s.client, toB, "^ok b")
	s.expect(s.client, apiHealth, "^ok$")
}

func (s shop) checkSandboxReplacement() {
	s.check(s.engine.ContainerKill(s.Context(), s.container(
		filters.Arg("label", "kuberow.dev/role=sandbox"), filters.Arg("label", "kuberow.dev/pod=c")), "KILL"))
	s.kubectl("wait pod/c --timeout 2m --for jsonpath={.status.containerStatuses[0].restartCount}=1")
	s.await(s.client)
	s.expect(s.client, "tcp web:8", "^ok a "+s.client.Status.PodIP+"$")
}

func TestUserspaceFallback(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "DOCKER_HOST="+restrictedEngine(t))
	pod := peer("default", "a", "web")
	c.expose("default", "web", "app", "web")
	c.expose("default", "empty", "app", "none")
	c.run(pod)
	for _, network := range []string{"tcp", "udp"} {
		c.expect(pod, network+" web:8", "^ok a")
		c.expect(pod, network+" empty:8", ":8: .*connection refused")
	}
	c.expect(pod, apiHealth, "^ok$")
	c.checkPortForward(pod)
	if out := c.kubectl("create -f testdata/isolate.yaml"); !strings.Contains(out, "Warning:") {
		t.Errorf("no warning that the policy is not enforced: %s", out)
	}
}

// The test shares its files with the engine, as a user of Docker on Linux does.
func TestHostPathLeavesTheMachineAlone(t *testing.T) {
	t.Parallel()
	start := func(c *cluster) (pod *corev1.Pod, dir string) {
		dir = filepath.Join(c.TempDir(), "data")
		pod = peer("default", "writer", "web")
		pod.Spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "data", MountPath: "/data"}}
		pod.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{
			HostPath: &corev1.HostPathVolumeSource{Path: dir, Type: new(corev1.HostPathDirectoryOrCreate)},
		}}}
		_, err := c.api.CoreV1().Pods("default").Create(c.Context(), pod, metav1.CreateOptions{})
		c.check(err)
		return pod, dir
	}
	wantOnMachine := func(c *cluster, dir string, want bool) {
		if _, err := os.Stat(dir); (err == nil) != want {
			c.Fatalf("want %s on the machine: %t; got the error %v", dir, want, err)
		}
	}
	awaitRefusal := func(c *cluster) {
		c.eventually(func() error {
			if out := c.kubectl("get events"); !strings.Contains(out, "restart the server with --separate-nodes=false") {
				return errors.New(out)
			}
			return nil
		})
	}
	t.Run("separate", func(t *testing.T) {
		c := newCluster(t)
		pod, dir := start(c)
		c.await(pod)
		wantOnMachine(c, dir, false)
	})
	t.Run("restricted", func(t *testing.T) {
		restricted := "DOCKER_HOST=" + restrictedEngine(t)
		c := newCluster(t, restricted)
		_, missing := start(c)
		awaitRefusal(c)
		wantOnMachine(c, missing, false)
		c.kubectl("delete pod writer --grace-period=1")

		t.Log("a directory that exists is refused too, even after a restart")
		c.kill()
		c.start(restricted)
		c.kubectl("delete events --all")
		pod, dir := start(c)
		c.check(os.Mkdir(dir, 0o755))
		c.kubectl("wait pod/writer --timeout 2m --for jsonpath={..waiting.reason}=CreateContainerError")
		awaitRefusal(c)

		c.kill()
		c.flags = []string{"--separate-nodes=false"}
		c.start(restricted)
		c.await(pod)
	})
}

// restrictedEngine returns the address of a proxy that denies containers the engine's PID namespace.
func restrictedEngine(t *testing.T) string {
	engine, err := client.NewClientWithOpts(client.FromEnv)
	if err != nil {
		t.Fatal(err)
	}
	proxy := &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme = "http"
			r.Out.URL.Host = "docker"
		},
		Transport: &http.Transport{
			DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return engine.Dialer()(ctx) },
		},
	}
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if strings.HasSuffix(r.URL.Path, "/create") && bytes.Contains(body, []byte(`"PidMode":"host"`)) {
			http.Error(w, "authorization denied by plugin", http.StatusForbidden)
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		proxy.ServeHTTP(w, r)
	})}
	listener, err := net.Listen("unix", filepath.Join(t.TempDir(), "s")) // not TCP, which other users could reach
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })
	return "unix://" + listener.Addr().String()
}
