package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/hack/figures"
	"kuberow/test/upstreamtest"
)

// With -scale, the benchmark compares whole simulated clusters: kuberow, and kwok with upstream's control plane.

const (
	podsPerNode    = 30
	smallContainer = `"containers":[{"name":"web","image":"nginx","resources":{"requests":{"cpu":"100m"}}}]`
)

var (
	untilReady    = metric{"until-ready", "Until all pods are Ready", seconds}
	cpuPerPod     = metric{"cpu-per-pod", "CPU per pod", milliseconds}
	cpuIdle       = metric{"cpu-idle", "CPU while idle", percentOfCore}
	kubectlGet    = metric{"kubectl-get", "`kubectl get pod NAME`", milliseconds}
	restartAPI    = metric{"restart-api", "Restart, until the API responds", seconds}
	restartNewPod = metric{"restart-pod", "Restart, until a new pod is Ready", seconds}
	restartMemory = metric{"restart-memory", "Restart, peak memory until then", mebibytes}

	scaleMetrics = []metric{untilReady, cpuPerPod, memoryPeak, cpuIdle, kubectlGet}
)

// compareScale measures each system once at each number of nodes, and prints Markdown tables.
func compareScale(ctx context.Context, o options, stdout, progress io.Writer) error {
	// A restarted kwok waits for its predecessor's Leases, and its pods stop being Ready meanwhile.
	restarts := !slices.ContainsFunc(o.systems, func(s system) bool { return !s.own })
	metrics := scaleMetrics
	if restarts {
		metrics = slices.Concat(metrics, []metric{restartAPI, restartNewPod, restartMemory})
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%d pods for each node, on %s.\n\n", podsPerNode, figures.Machine())
	for _, s := range o.systems {
		s, clients := forScale(s, 0)
		versions, err := programVersions(ctx, system{programs: slices.Concat(s.programs, clients)}, o.binaries)
		if err != nil {
			return err
		}
		fmt.Fprintf(&b, "- %s: %s\n", s.name, versions)
	}
	for _, nodes := range o.scale {
		size := nodes * podsPerNode
		r := &results{}
		for _, s := range o.systems {
			s, clients := forScale(s, nodes)
			fmt.Fprintf(progress, "%s, %d nodes\n", s.name, nodes)
			c := &cluster{system: s, binaries: o.binaries}
			t := scaleTrial{trial: trial{c, size, o.settings, values{}, progress}, steady: o.steady, clients: clients}
			steps := []step{t.start, t.withPeakMemory(t.load)}
			if restarts {
				steps = append(steps, t.restart, t.withPeakAs(restartMemory, t.addPod))
			}
			if err := t.run(ctx, o.out, steps...); err != nil {
				return fmt.Errorf("%s, %d nodes: %w", s.name, nodes, err)
			}
			r.Systems = append(r.Systems, systemResults{Name: s.name, Rounds: map[int][]values{size: {t.values}}})
		}
		fmt.Fprintf(&b, "\n### %s\n\n%s\n", pods(size), r.table(size, metrics).Markdown(1))
	}
	_, err := io.WriteString(stdout, b.String())
	return err
}

// forScale returns a system with simulated nodes, and the programs that start once its API is ready.
func forScale(s system, nodes int) (_ system, clients []program) {
	if !s.own {
		return withKwok(s)
	}
	s.programs = []program{{s.name, func(p ports) []string {
		return append([]string{
			"serve", "--data-dir=" + dataDir, "--container-runtime=simulated", "--pod-simulation=ready",
			"--nodes=" + strconv.Itoa(nodes),
		}, servingArgs(p)...)
	}}}
	return s, nil
}

type scaleTrial struct {
	trial
	steady  time.Duration // how long to measure the idle cluster
	clients []program
	began   time.Time // of the latest start
	pod     string    // the name of any pod
}

func (t *scaleTrial) start(ctx context.Context) error {
	t.began = time.Now()
	if _, err := t.cluster.start(ctx); err != nil {
		return err
	}
	if !t.cluster.system.own {
		if err := t.copyStages(); err != nil {
			return err
		}
	}
	return t.cluster.startClients(ctx, t.clients)
}

// startClients writes a kubeconfig, and starts the programs that use it.
func (c *cluster) startClients(ctx context.Context, clients []program) error {
	if err := upstreamtest.WriteKubeconfig(c.dir, c.address, c.token); err != nil {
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

// load counts from the start of the processes, because kuberow registers its nodes as it starts.
func (t *scaleTrial) load(ctx context.Context) error {
	if err := runSteps(ctx, t.addNodes, t.deploy, t.awaitPods); err != nil {
		return err
	}
	t.record(untilReady, time.Since(t.began).Seconds())
	t.record(cpuPerPod, millis(cpuTime(t.cluster.pids()...))/float64(t.size))
	return runSteps(ctx, t.measureIdle, t.measureGet, t.awaitPods)
}

func (t *scaleTrial) addNodes(ctx context.Context) error {
	nodes := t.size / podsPerNode
	if !t.cluster.system.own {
		if err := t.createKwokNodes(ctx, nodes); err != nil {
			return err
		}
	}
	return t.awaitCount(ctx, "/api/v1/nodes", nodes, func(node object) int {
		if len(node.Spec.Taints) > 0 {
			return 0
		}
		return 1
	})
}

// measureIdle first allows time for the events that are still queued.
func (t *scaleTrial) measureIdle(ctx context.Context) error {
	if err := sleep(ctx, t.steady/4); err != nil {
		return err
	}
	before := cpuTime(t.cluster.pids()...)
	if err := sleep(ctx, t.steady); err != nil {
		return err
	}
	used := cpuTime(t.cluster.pids()...) - before
	t.record(cpuIdle, 100*used.Seconds()/t.steady.Seconds())
	return nil
}

// measureGet uses the same kubectl for every system.
func (t *scaleTrial) measureGet(ctx context.Context) error {
	c := t.cluster
	var body bytes.Buffer
	if err := c.once(ctx, c.get(podsPath+"?limit=1", jsonType), &body); err != nil {
		return err
	}
	var list metav1.PartialObjectMetadataList
	if err := json.Unmarshal(body.Bytes(), &list); err != nil || len(list.Items) == 0 {
		return errors.Join(errors.New("the list has no pod"), err)
	}
	t.pod = list.Items[0].Name
	times := make([]time.Duration, 9)
	for i := range times {
		cmd := exec.CommandContext(ctx, *c.binaries[kubectl],
			"--kubeconfig=kubeconfig", "--cache-dir=cache", "--namespace=bench", "get", "pod", t.pod)
		cmd.Dir = c.dir
		began := time.Now()
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("kubectl: %w: %s", err, out)
		}
		times[i] = time.Since(began)
	}
	t.record(kubectlGet, percentile(times, 50))
	return nil
}

func (t *scaleTrial) restart(ctx context.Context) error {
	c := t.cluster
	if err := c.stop(); err != nil {
		return err
	}
	if err := t.start(ctx); err != nil {
		return err
	}
	if err := c.once(ctx, c.get(podsPath+"/"+t.pod, jsonType), io.Discard); err != nil {
		return err
	}
	t.record(restartAPI, time.Since(t.began).Seconds())
	return nil
}

// addPod completes a restart, because an API server responds long before its controllers have caught up.
func (t *scaleTrial) addPod(ctx context.Context) error {
	c := t.cluster
	deployment := fmt.Sprintf(deploymentTemplate, "last", 1, smallContainer)
	if err := c.once(ctx, c.write(http.MethodPost, deploymentsPath, jsonType, deployment), io.Discard); err != nil {
		return err
	}
	t.size++
	if err := t.awaitPods(ctx); err != nil {
		return err
	}
	t.record(restartNewPod, time.Since(t.began).Seconds())
	return nil
}
