package optest

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/wait"
)

// The operator's simulated pod is always ready, so a script cannot wait for it. The run probes the process instead.
// The wait is limited to --idle, because --operator may have turned the port off, and an operator may become ready only
// once the script has configured it.

const (
	probeInterval = 4 * tick
	probeTimeout  = 10 * time.Second
)

// probeRecord is what the runs of one release have learned about its probes.
type probeRecord struct{ passed, expired atomic.Bool }

// futile reports whether waiting has only ever cost time.
func (p *probeRecord) futile() bool { return p.expired.Load() && !p.passed.Load() }

// A readiness is the wait for one process of the operator.
type readiness struct {
	passed   atomic.Bool
	deadline time.Duration // by the run's clock
	stop     context.CancelFunc
}

// ready is called once per tick, from the operator's first request until it returns true.
func (r *run) ready(ctx context.Context) bool {
	d := r.current.deployment
	if len(d.probes()) == 0 || r.readiness == nil && d.probed.futile() {
		return true
	}
	if r.readiness == nil {
		r.startProbing(ctx, d)
	}
	switch {
	case r.readiness.passed.Load():
		d.probed.passed.Store(true)
	case r.elapsed < r.readiness.deadline:
		return false
	case !d.probed.expired.Swap(true):
		r.note(fmt.Sprintf("The operator did not pass its probes within --idle=%s, so the test stopped waiting. "+
			"If it was still starting, raise --idle.", r.Idle))
	}
	r.stopProbing()
	return true
}

// startProbing works in the background, because a probe that hangs must not stop the run's clock.
func (r *run) startProbing(ctx context.Context, d *deployment) {
	ctx, stop := context.WithCancel(ctx)
	current := &readiness{deadline: r.elapsed + r.Idle, stop: stop}
	r.readiness = current
	r.timeout += r.Idle
	go func() {
		for _, p := range d.probes() {
			passes := func(ctx context.Context) (bool, error) { return p.passes(ctx, r.dialOperator), nil }
			if wait.PollUntilContextCancel(ctx, probeInterval, true, passes) != nil {
				return
			}
		}
		current.passed.Store(true)
	}()
}

func (r *run) stopProbing() {
	if r.readiness != nil {
		r.readiness.stop()
		r.readiness = nil
	}
}

// A probe always goes to the operator's process, whatever host it names.
type probe struct {
	port int
	get  *corev1.HTTPGetAction // nil if a connection is enough
}

// probes returns the startup and readiness probes that use the network. A command would need the container's image.
func (d *deployment) probes() (all []probe) {
	if d == nil {
		return nil
	}
	for _, p := range []*corev1.Probe{d.container.StartupProbe, d.container.ReadinessProbe} {
		switch {
		case p == nil:
		case p.HTTPGet != nil:
			all = append(all, probe{port: d.portNumber(p.HTTPGet.Port), get: p.HTTPGet})
		case p.TCPSocket != nil:
			all = append(all, probe{port: d.portNumber(p.TCPSocket.Port)})
		case p.GRPC != nil:
			all = append(all, probe{port: int(p.GRPC.Port)})
		}
	}
	return all
}

func (d *deployment) portNumber(port intstr.IntOrString) int {
	for _, declared := range d.container.Ports {
		if port.Type == intstr.String && declared.Name == port.StrVal {
			return int(declared.ContainerPort)
		}
	}
	return port.IntValue()
}

func (p probe) passes(ctx context.Context, dial func(port int) (net.Conn, error)) bool {
	conn, err := dial(p.port)
	if err != nil {
		return false
	}
	defer conn.Close()
	return p.get == nil || p.responds(ctx, conn)
}

// responds sends the probe's HTTP request. Like the kubelet, it accepts any certificate, and any status below 400.
func (p probe) responds(ctx context.Context, conn net.Conn) bool {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	scheme := cmp.Or(p.get.Scheme, corev1.URISchemeHTTP)
	url := fmt.Sprintf("%s://127.0.0.1:%d/%s", scheme, p.port, strings.TrimPrefix(p.get.Path, "/"))
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return false
	}
	for _, header := range p.get.HTTPHeaders {
		req.Header.Add(header.Name, header.Value)
	}
	req.Host = req.Header.Get("Host")
	transport := &http.Transport{
		DialContext:       func(context.Context, string, string) (net.Conn, error) { return conn, nil },
		TLSClientConfig:   &tls.Config{InsecureSkipVerify: true},
		DisableKeepAlives: true,
	}
	response, err := transport.RoundTrip(req)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode < http.StatusBadRequest
}
