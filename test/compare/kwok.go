package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const (
	controllerManager = "kube-controller-manager"
	scheduler         = "kube-scheduler"
	kwok              = "kwok"
	stagesFile        = "kwok-stages.yaml" // beside the binary

	kwokNodeTemplate = `{"apiVersion":"v1","kind":"Node",` +
		`"metadata":{"name":%[1]q,"labels":{"kubernetes.io/hostname":%[1]q}},` +
		`"status":{"capacity":{"cpu":"32","memory":"256Gi","pods":"110"}}}`
)

// withKwok completes an API server and its store with the rate limits and heartbeats of
// kwokctl create cluster --disable-qps-limits.
func withKwok(s system) (_ system, clients []program) {
	s.name = kwok + " with " + s.name
	s.programs = slices.Clone(s.programs)
	s.programs[len(s.programs)-1].args = func(p ports) []string {
		return append(apiserverArgs(p),
			"--enable-priority-and-fairness=false", "--max-requests-inflight=0", "--max-mutating-requests-inflight=0")
	}
	client := func(name, flags string) program {
		return program{name, func(ports) []string { return strings.Fields("--kubeconfig=kubeconfig " + flags) }}
	}
	const unlimited = "--secure-port=0 --leader-elect=false --kube-api-qps=5000 --kube-api-burst=10000"
	return s, []program{
		client(controllerManager, unlimited+" --node-monitor-period=25s --node-monitor-grace-period=200s"),
		client(scheduler, unlimited),
		client(kwok, "--manage-all-nodes --cidr=10.128.0.1/12 --node-lease-duration-seconds=200 --config="+stagesFile),
	}
}

func (t *scaleTrial) copyStages() error {
	stages, err := os.ReadFile(filepath.Join(filepath.Dir(*t.cluster.binaries[kwok]), stagesFile))
	if err != nil {
		return fmt.Errorf("%w; run make bin/kwok", err)
	}
	return os.WriteFile(filepath.Join(t.cluster.dir, stagesFile), stages, 0o600)
}

func (t *scaleTrial) createKwokNodes(ctx context.Context, nodes int) error {
	c := t.cluster
	requests := make([]request, nodes)
	for i := range requests {
		node := fmt.Sprintf(kwokNodeTemplate, fmt.Sprintf("node-%04d", i))
		requests[i] = c.write(http.MethodPost, "/api/v1/nodes", jsonType, node)
	}
	_, err := c.sendAll(ctx, concurrentClients, requests)
	return err
}
