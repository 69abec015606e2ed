// Package trace explains a connection from a pod, one step at a time. It reads only the database. Its verdicts come
// from the network model that carries real traffic; the API objects are used to name the likely mistake.
package trace

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/textproto"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/model/netmodel"
)

// Request describes a connection.
type Request struct {
	Namespace, Pod string // the client
	Kind           string // such as pod or httproute if Host names an object; empty for a DNS name or an address
	Host           string
	Port           uint16
	Protocol       netmodel.Protocol // TCP if empty
	DefaultPort    bool              // the user named no port, so a Gateway may choose another

	// Only Ingresses and Gateways use these.
	HTTPHost, Path, Query, Method string
	Header                        textproto.MIMEHeader
}

// Outcome is the result of a step.
type Outcome string

// The outcomes.
const (
	Passed  Outcome = "ok"
	Unknown Outcome = "?" // the database does not hold the answer
	Failed  Outcome = "FAIL"
)

const (
	stepSource    = "source"
	stepDNS       = "DNS"
	stepRoute     = "Ingress"
	stepGateway   = "Gateway"
	stepHTTPRoute = "HTTPRoute"
	stepService   = "Service"
	stepSlice     = "EndpointSlice"
	stepEgress    = "egress policy"
	stepIngress   = "ingress policy"
	stepPort      = "target port"
)

// Step is one decision on the way to the destination.
type Step struct {
	Name    string
	Outcome Outcome
	Detail  string
	Objects []string // the deciding objects, each with its last change
}

// Result lists the steps up to the first one that fails.
type Result struct {
	Steps []Step
	Cause string // the likely mistake, if a step failed

	Fault  Fault        // if a step failed
	Server netmodel.Ref // the pod that the last steps are about, if any

	LacksInput bool // a step is Unknown because of what an import lacks
}

func (r Result) hasUnknownStep() bool {
	return slices.ContainsFunc(r.Steps, func(s Step) bool { return s.Outcome == Unknown })
}

// OK reports whether no step failed, whichever endpoint is chosen.
func (r Result) OK() bool {
	return !slices.ContainsFunc(r.Steps, func(s Step) bool { return s.Outcome == Failed })
}

// Lines returns a line for each step, and one for the cause. They may contain control characters from stored text.
func (r Result) Lines() (lines []string) {
	for _, s := range r.Steps {
		line := fmt.Sprintf("%-14s  %-4s  %s", s.Name, s.Outcome, s.Detail)
		if len(s.Objects) > 0 {
			line += " (" + strings.Join(s.Objects, "; ") + ")"
		}
		lines = append(lines, line)
	}
	if r.Cause != "" {
		lines = append(lines, "Likely cause: "+r.Cause)
	}
	return lines
}

func (r Result) String() string { return strings.Join(r.Lines(), "\n") }

// tracer holds one trace. Each step records its outcome, and calls the next step unless it failed.
type tracer struct {
	*Snapshot
	Request
	result Result
	client *corev1.Pod
	from   netmodel.Peer // the client, or the Ingress proxy once the request has passed it
	via    netmodel.Ref  // the Service whose targetPort was applied, if any
}

// Trace follows a connection. It returns an error only if an object that the request names does not exist.
func (s *Snapshot) Trace(r Request) (Result, error) {
	r.Namespace = cmp.Or(r.Namespace, corev1.NamespaceDefault)
	r.Protocol = cmp.Or(r.Protocol, netmodel.TCP)
	t := &tracer{Snapshot: s, Request: r}
	if err := t.checkObjects(); err != nil {
		return Result{}, err
	}
	t.client = s.pod(t.local(r.Pod))
	addr, ok := t.podAddress(stepSource, t.local(r.Pod))
	if !ok {
		return t.result, nil
	}
	t.from = netmodel.Peer{Addr: addr, Pod: s.model.Pod(string(t.client.UID))}
	switch r.Kind {
	case podKind.name:
		if addr, ok := t.podAddress(stepPort, t.local(r.Host)); ok {
			t.connect(addr)
		}
	case ingressKind.name:
		t.connectToIngress(t.local(r.Host))
	case gatewayKind.name:
		t.connectToGateway(gatewayKind, stepGateway)
	case httpRouteKind.name:
		t.connectToGateway(httpRouteKind, stepHTTPRoute)
	default:
		t.resolve()
	}
	return t.result, nil
}

func (t *tracer) checkObjects() error {
	require := func(k *kind, name string) error {
		r := t.row(k, t.local(name))
		if r.object != nil {
			return nil
		} else if r.Revision > 0 {
			return fmt.Errorf("%s/%s not found: it was %s; use --at %d", k.name, name, r.change(), r.Revision-1)
		}
		if reason := t.known.Lacks(resources[k], t.Namespace); reason != "" {
			return fmt.Errorf("%s/%s not found; %s", k.name, name, reason)
		}
		return fmt.Errorf("%s/%s not found in namespace %s at revision %d", k.name, name, t.Namespace, t.revision)
	}
	err := require(podKind, t.Pod)
	for _, k := range []*kind{podKind, ingressKind, gatewayKind, httpRouteKind} {
		if t.Kind == k.name {
			err = cmp.Or(err, require(k, t.Host))
		}
	}
	return err
}

func (t *tracer) podAddress(step string, ref netmodel.Ref) (netip.Addr, bool) {
	pod := t.pod(ref)
	addr, err := netip.ParseAddr(pod.Status.PodIP)
	finished := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
	if err != nil && pod.Status.PodIP != "" && !finished {
		t.add(step, Unknown, t.cite(podKind, ref), "the address of %s was redacted", t.name(podKind, ref))
		t.result.LacksInput = true
		return addr, false
	}
	if err != nil || finished {
		t.add(step, Failed, t.cite(podKind, ref), "%s has no address", t.name(podKind, ref))
		t.result.Fault = PodFault
		t.blame("the pod is not running: %s", podState(pod))
		return addr, false
	}
	return addr, true
}

func (t *tracer) add(name string, outcome Outcome, objects []string, format string, args ...any) {
	if outcome == Failed && t.result.Fault == OtherFault {
		t.result.Fault = usualFaults[name]
	}
	t.result.Steps = append(t.result.Steps, Step{name, outcome, fmt.Sprintf(format, args...), objects})
}

func (t *tracer) blame(format string, args ...any) { t.result.Cause = fmt.Sprintf(format, args...) }

func (t *tracer) local(name string) netmodel.Ref {
	return netmodel.Ref{Namespace: t.Namespace, Name: name}
}

// name includes an object's namespace only if it is not the client's.
func (t *tracer) name(k *kind, ref netmodel.Ref) string {
	if ref.Namespace == t.Namespace {
		return k.name + "/" + ref.Name
	}
	return k.name + "/" + ref.Name + " in " + ref.Namespace
}

// cite describes the last change of each object that has a row.
func (t *tracer) cite(k *kind, refs ...netmodel.Ref) (objects []string) {
	for _, ref := range refs {
		if r := t.row(k, ref); r.Revision > 0 {
			objects = append(objects, t.name(k, ref)+", "+r.change())
		}
	}
	return objects
}

func (t *tracer) peerName(p netmodel.Peer) string {
	switch {
	case p.Addr == unknownAddress:
		return t.Host
	case p.Pod == nil:
		return p.Addr.String()
	case p.Pod.Builtin:
		return p.Pod.Name
	}
	return t.name(podKind, p.Pod.Ref)
}

// list joins the first few items.
func list[T any](items []T) string {
	const limit = 4
	var texts []string
	for _, item := range items[:min(limit, len(items))] {
		texts = append(texts, fmt.Sprint(item))
	}
	if len(items) > limit {
		texts = append(texts, fmt.Sprintf("and %d more", len(items)-limit))
	}
	return strings.Join(texts, ", ")
}
