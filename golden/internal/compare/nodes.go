package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// With -nodes, the benchmark compares whole control planes: kuberow with its controllers, and upstream's API server
// with its store, controller manager and scheduler.

const (
	controllerManager = "kube-controller-manager"
	scheduler         = "kube-scheduler"

	podRanges       = "--cluster-cidr=10.128.0.0/12"
	loadTimeout     = 30 * time.Minute
	replicas        = 100 // of each Deployment but the last
	deploymentsPath = "/apis/apps/v1/namespaces/bench/deployments"

	deploymentTemplate = `{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":%[1]q},` +
		`"spec":{"replicas":%[2]d,"selector":{"matchLabels":{"app":%[1]q}},` +
		`"template":{"metadata":{"labels":{"app":%[1]q}},"spec":{%[3]s}}}}`
	kubeconfigTemplate = `{"apiVersion":"v1","kind":"Config","current-context":"c",` +
		`"clusters":[{"name":"c","cluster":{"server":"https://%s","certificate-authority":%q}}],` +
		`"users":[{"name":"u","user":{"token":%q}}],"contexts":[{"name":"c","context":{"cluster":"c","user":"u"}}]}`
)

var (
	cpuStarting  = metric{"cpu-starting", "CPU, starting the nodes and pods", seconds}
	cpuSteady    = metric{"cpu-steady", "CPU, renewing Leases", seconds}
	cpuTotal     = metric{"cpu-total", "CPU, total", seconds}
	memorySteady = metric{"memory-steady", "Memory, at the end", mebibytes}
)

// controllers returns the programs that complete a system's control plane. Their rate limits are raised, or starting
// the pods would take minutes of idle time.
func controllers(s system) []program {
	if s.name == kuberow {
		return nil
	}
	args := func(more ...string) func(ports) []string {
		common := strings.Fields("--kubeconfig=kubeconfig --secure-port=0 --leader-elect=false --kube-api-qps=200")
		return func(ports) []string { return append(common, more...) }
	}
	return []program{{controllerManager, args("--allocate-node-cidrs", podRanges)}, {scheduler, args()}}
}

// forNodes returns the system with the flags for real nodes.
func forNodes(s system) system {
	s.programs = slices.Clone(s.programs)
	s.programs[len(s.programs)-1].args = func(p ports) []string {
		if s.name == kuberow {
			args := []string{"serve", "--data-dir=" + dataDir, "--container-runtime=none", podRanges}
			return append(args, servingArgs(p)...)
		}
		return append(apiserverArgs(p), "--enable-admission-plugins=NodeRestriction")
	}
	return s
}

// compareNodes measures each system at the largest size, and prints a Markdown table.
func compareNodes(ctx context.Context, o options, stdout, progress io.Writer) error {
	size := o.sizes[len(o.sizes)-1]
	r := &results{}
	var b strings.Builder
	fmt.Fprintf(&b, "%d nodes and %s, then %s of renewing Leases, on %s.\n\n", o.nodes, pods(size), o.steady, machine())
	for _, s := range o.systems {
		versions, err := programVersions(ctx, system{programs: slices.Concat(s.programs, controllers(s))}, o.binaries)
		if err != nil {
			return err
		}
		fmt.Fprintf(&b, "- %s: %s\n", s.name, versions)
		fmt.Fprintln(progress, s.name)
		c := &cluster{system: forNodes(s), binaries: o.binaries}
		t := nodesTrial{trial{c, size, o.settings, values{}, progress}, o}
		if err := t.run(ctx, o.out, t.start, t.withPeakMemory(t.load)); err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
		r.Systems = append(r.Systems, systemResults{Name: s.name, Rounds: map[int][]values{size: {t.values}}})
	}
	writeSize(&b, r, size, []metric{cpuStarting, cpuSteady, cpuTotal, memoryPeak, memorySteady})
	_, err := io.WriteString(stdout, b.String())
	return err
}

type nodesTrial struct {
	trial
	options options
}

// start starts the control plane, with a token for each node.
func (t *nodesTrial) start(ctx context.Context) error {
	c := t.cluster
	tokens, err := os.ReadFile(filepath.Join(c.dir, tokenFile))
	if err != nil {
		return err
	}
	for i := range t.options.nodes {
		tokens = fmt.Appendf(tokens, "%s%s,system:node:%[2]s,%[2]s,system:nodes\n", c.token, nodeName(i))
	}
	if err := os.WriteFile(filepath.Join(c.dir, tokenFile), tokens, 0o600); err != nil {
		return err
	}
	if _, err := c.start(ctx); err != nil {
		return err
	}
	if err := c.startClients(ctx, controllers(c.system)); err != nil {
		return err
	}
	return t.awaitCount(ctx, "/api/v1/namespaces/default/serviceaccounts", 1, func(object) int { return 1 })
}

// startClients writes a kubeconfig, and starts the programs that use it.
func (c *cluster) startClients(ctx context.Context, clients []program) error {
	kubeconfig := fmt.Appendf(nil, kubeconfigTemplate, c.address, certFile, c.token)
	if err := os.WriteFile(filepath.Join(c.dir, "kubeconfig"), kubeconfig, 0o600); err != nil {
		return err
	}
	for _, program := range clients {
		p, err := c.launch(ctx, program.name, program.args(ports{}))
		if err != nil {
			return err
		}
		c.processes = append(c.processes, p)
	}
	return nil
}

func (t *nodesTrial) load(ctx context.Context) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	c := t.cluster
	began := cpuTime(c.pids()...)
	if err := runSteps(ctx, t.startKubelets(fail), t.awaitNodes, t.deploy(containers), t.awaitPods); err != nil {
		return errors.Join(err, context.Cause(ctx))
	}
	started := cpuTime(c.pids()...)
	t.record(cpuStarting, (started - began).Seconds())
	if err := sleep(ctx, t.options.steady); err != nil {
		return err
	}
	ended := cpuTime(c.pids()...)
	resident, err := residentMiB(c.pids())
	t.record(cpuSteady, (ended - started).Seconds())
	t.record(cpuTotal, (ended - began).Seconds())
	t.record(memorySteady, resident)
	return errors.Join(err, t.awaitNodes(ctx), t.awaitPods(ctx)) // the control plane must have kept up
}

// startKubelets starts 50 nodes per second, which spreads their renewals. A kubelet that stops calls fail.
func (t *nodesTrial) startKubelets(fail func(error)) step {
	return func(ctx context.Context) error {
		for i := range t.options.nodes {
			k := &kubelet{endpoint: t.cluster.endpoint, name: nodeName(i)}
			k.token += k.name
			go func() { fail(k.run(ctx, fail)) }()
			if err := sleep(ctx, time.Second/50); err != nil {
				return err
			}
		}
		return nil
	}
}

func (t *nodesTrial) deploy(containers string) step {
	return func(ctx context.Context) error {
		c := t.cluster
		requests := []request{c.write(http.MethodPost, "/api/v1/namespaces", jsonType, namespace)}
		for i := 0; i < t.size; i += replicas {
			deployment := fmt.Sprintf(deploymentTemplate, podName(i), min(replicas, t.size-i), containers)
			requests = append(requests, c.write(http.MethodPost, deploymentsPath, jsonType, deployment))
		}
		_, err := c.sendAll(ctx, 1, requests)
		return err
	}
}

// object has the fields of Nodes and Deployments that show progress.
type object struct {
	Spec struct {
		PodCIDR string
		Taints  []json.RawMessage
	}
	Status struct{ AvailableReplicas int }
}

func (t *nodesTrial) awaitNodes(ctx context.Context) error {
	return t.awaitCount(ctx, "/api/v1/nodes", t.options.nodes, func(node object) int {
		if node.Spec.PodCIDR == "" || len(node.Spec.Taints) > 0 {
			return 0
		}
		return 1
	})
}

func (t *nodesTrial) awaitPods(ctx context.Context) error {
	return t.awaitCount(ctx, deploymentsPath, t.size, func(d object) int { return d.Status.AvailableReplicas })
}

// awaitCount polls a list until its objects' counts add up to want.
func (t *nodesTrial) awaitCount(ctx context.Context, path string, want int, count func(object) int) error {
	for began := time.Now(); ; {
		var body bytes.Buffer
		if err := t.cluster.once(ctx, t.cluster.get(path, jsonType), &body); err != nil {
			return err
		}
		var list struct{ Items []object }
		if err := json.Unmarshal(body.Bytes(), &list); err != nil {
			return err
		}
		sum := 0
		for _, item := range list.Items {
			sum += count(item)
		}
		if sum == want {
			return nil
		}
		if time.Since(began) > loadTimeout {
			return fmt.Errorf("%s: %d of %d are ready after %s", path, sum, want, loadTimeout)
		}
		if err := sleep(ctx, 2*time.Second); err != nil {
			return err
		}
	}
}
