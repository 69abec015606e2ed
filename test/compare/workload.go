package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"
)

const (
	concurrentClients = 16
	batchesPerTest    = 8
	shards            = 10 // values of the label that a list selects by

	namespacePath = "/api/v1/namespaces/bench"
	podsPath      = namespacePath + "/pods"
	// podPrefix starts with a rare letter, which makes searching a response for it cheap.
	podPrefix = "zpod-"

	namespace   = `{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"bench"}}`
	podTemplate = `{"apiVersion":"v1","kind":"Pod","metadata":{"name":%q,"labels":{"app":"bench","shard":"s%d"}},` +
		`"spec":{"nodeName":"bench-node","automountServiceAccountToken":false,"tolerations":[{"operator":"Exists"}],` +
		containers + `}}`
	containers = `"containers":[{"name":"c","image":"registry.example/app:1","args":["serve","--port=8080"],` +
		`"env":[{"name":"A","value":"1"},{"name":"B","value":"two"}],"ports":[{"containerPort":8080,"name":"http"}],` +
		`"resources":{"requests":{"cpu":"100m","memory":"64Mi"},"limits":{"memory":"128Mi"}},` +
		`"readinessProbe":{"httpGet":{"path":"/ready","port":"http"}}}]`
	runningStatus = `{"status":{"phase":"Running","podIP":"10.0.0.1",` +
		`"conditions":[{"type":"Ready","status":"True"}],` +
		`"containerStatuses":[{"name":"c","ready":true,"restartCount":0,"image":"x","imageID":"",` +
		`"state":{"running":{}}}]}}`
)

func podName(i int) string { return fmt.Sprintf("%s%06d", podPrefix, i) }
func podPath(i int) string { return podsPath + "/" + podName(i) }

func (e endpoint) createPod(i int) request {
	return e.write(http.MethodPost, podsPath, jsonType, fmt.Sprintf(podTemplate, podName(i), i%shards))
}

func (e endpoint) getPod(i int) request { return e.get(podPath(i), jsonType) }

func (e endpoint) annotatePod(i int, value string) request {
	patch := fmt.Sprintf(`{"metadata":{"annotations":{"x":%q}}}`, value)
	return e.write(http.MethodPatch, podPath(i), "application/merge-patch+json", patch)
}

func (e endpoint) patchPod(i int) request { return e.annotatePod(i, "y") }

func (e endpoint) patchPodStatus(i int) request {
	return e.write(http.MethodPatch, podPath(i)+"/status", "application/strategic-merge-patch+json", runningStatus)
}

func (e endpoint) deletePod(i int) request {
	return e.write(http.MethodDelete, podPath(i)+"?gracePeriodSeconds=0", jsonType, "")
}

// createNamespace also creates the service account that pods need, because no controller is running.
func (e endpoint) createNamespace(ctx context.Context) error {
	_, err := e.sendAll(ctx, 1, []request{
		e.write(http.MethodPost, "/api/v1/namespaces", jsonType, namespace),
		e.write(http.MethodPost, namespacePath+"/serviceaccounts", jsonType,
			`{"apiVersion":"v1","kind":"ServiceAccount","metadata":{"name":"default"}}`),
	})
	return err
}

// spread returns the pod for request i of n. The pods are evenly spaced, and repeat only if n exceeds size.
func spread(i, n, size int) int {
	return i * max(n, size) / n % size
}

// batchSize divides n requests into at most batchesPerTest batches.
func batchSize(n int) int { return (n + batchesPerTest - 1) / batchesPerTest }

// workload returns the tests that send requests. They leave the cluster with t.size pods.
func (t *trial) workload() []test {
	c := t.cluster
	writes := min(t.settings.Writes, t.size)
	return []test{
		untimed(c.createNamespace),
		t.throughput(createMany, concurrentClients, t.size, c.createPod),
		t.throughput(get, concurrentClients, t.settings.Gets, c.getPod),
		// Lists come before patches, so that the average pod is the same at every size.
		t.list(listJSON, "", jsonType, t.size),
		t.list(listProtobuf, "", "application/vnd.kubernetes.protobuf", t.size),
		t.list(listTable, "", jsonType+";as=Table;v=v1;g=meta.k8s.io", 2*t.size), // a cell repeats the name
		t.list(listMetadata, "", jsonType+";as=PartialObjectMetadataList;v=v1;g=meta.k8s.io", t.size),
		t.list(listByLabel, "?labelSelector=shard%3Ds0", jsonType, (t.size+shards-1)/shards),
		t.throughput(mergePatch, concurrentClients, writes, c.patchPod),
		t.throughput(statusPatch, concurrentClients, writes, c.patchPodStatus),
		t.watch(),
		t.throughput(deletion, concurrentClients, writes, c.deletePod),
		t.throughput(createOne, 1, writes, c.createPod), // the same names, which proves that they were deleted
	}
}

// throughput measures the rate of n requests that are spread over the pods.
func (t *trial) throughput(m metric, clients, n int, build func(pod int) request) test {
	targets := make([]int, n)
	for i := range targets {
		targets[i] = spread(i, n, t.size)
	}
	cpu := &cpuMeter{pids: t.cluster.pids()}
	var total time.Duration
	var batches []step
	for batch := range slices.Chunk(targets, batchSize(n)) {
		batches = append(batches, cpu.measure(func(ctx context.Context) error {
			requests := make([]request, len(batch))
			for i, pod := range batch {
				requests[i] = build(pod)
			}
			elapsed, err := t.cluster.sendAll(ctx, clients, requests)
			if err != nil {
				return fmt.Errorf("%s: %w", m.id, err)
			}
			total += elapsed
			return nil
		}))
	}
	record := func() { t.record(m, float64(n)/total.Seconds(), cpu.perOperation(n)) }
	return test{batches, record}
}

// list measures the median time to read a list, which must contain the given number of pod names.
func (t *trial) list(m metric, query, accept string, names int) test {
	r := t.cluster.get(podsPath+query, accept)
	cpu := &cpuMeter{pids: t.cluster.pids()}
	var c *client
	var times []time.Duration
	read := func(ctx context.Context) (err error) {
		if c == nil {
			if c, err = t.cluster.dial(ctx); err != nil {
				return err
			}
		}
		var counter nameCounter
		began := time.Now()
		if err := c.do(r, &counter); err != nil {
			return fmt.Errorf("%s: %w", m.id, err)
		}
		times = append(times, time.Since(began))
		if counter.count != names {
			return fmt.Errorf("%s: the response has %d pod names, want %d", m.id, counter.count, names)
		}
		return nil
	}
	record := func() {
		t.record(m, percentile(times, 50), cpu.perOperation(len(times)), "first: "+m.format(millis(times[0])))
		if m == listTable {
			t.record(firstTable, millis(times[0]))
		}
	}
	return test{slices.Repeat([]step{cpu.measure(read)}, t.settings.Lists), record}
}

// A nameCounter is a writer that counts pod names in any encoding, without decoding or keeping the response.
type nameCounter struct {
	count int
	tail  []byte // the last bytes written, which may be the start of a name
}

func (c *nameCounter) Write(p []byte) (int, error) {
	const overlap = len(podPrefix) - 1
	seam := append(c.tail, p[:min(overlap, len(p))]...)
	c.count += bytes.Count(seam, []byte(podPrefix)) + bytes.Count(p, []byte(podPrefix))
	last := p
	if len(p) < overlap {
		last = seam
	}
	c.tail = append(seam[:0], last[max(0, len(last)-overlap):]...)
	return len(p), nil
}
