package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	renewInterval = 10 * time.Second // the kubelet's
	leasesPath    = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"

	nodeTemplate = `{"apiVersion":"v1","kind":"Node",` +
		`"metadata":{"name":%[1]q,"labels":{"kubernetes.io/hostname":%[1]q}},` +
		`"status":{"capacity":{"cpu":"32","memory":"128Gi","pods":"110"},` +
		`"conditions":[{"type":"Ready","status":"True","lastHeartbeatTime":%[2]q,"lastTransitionTime":%[2]q}]}}`
	leaseTemplate = `{"apiVersion":"coordination.k8s.io/v1","kind":"Lease",` +
		`"metadata":{"name":%[1]q,"resourceVersion":%[2]q},` +
		`"spec":{"holderIdentity":%[1]q,"leaseDurationSeconds":40,"renewTime":%[3]q}}`
)

func nodeName(i int) string { return fmt.Sprintf("node-%04d", i) }

// A kubelet makes a real one's main requests, with a node's own identity. It runs no containers.
type kubelet struct {
	endpoint
	name string

	mu     sync.Mutex // guards writer
	writer *client
}

func (k *kubelet) do(r request, w io.Writer) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.writer.do(r, w)
}

// run registers the Node and renews its Lease until ctx is canceled. It passes errors in its pod watch to fail.
func (k *kubelet) run(ctx context.Context, fail func(error)) (err error) {
	if k.writer, err = k.dial(ctx); err != nil {
		return err
	}
	k.writer.retries = true
	node := fmt.Sprintf(nodeTemplate, k.name, time.Now().Format(time.RFC3339))
	if err := k.do(k.write(http.MethodPost, "/api/v1/nodes", jsonType, node), io.Discard); err != nil {
		return err
	}
	go func() { fail(k.startPods(ctx)) }()
	var lease metav1.PartialObjectMetadata
	for method, path := http.MethodPost, leasesPath; ; method, path = http.MethodPut, leasesPath+"/"+k.name {
		body := fmt.Sprintf(leaseTemplate, k.name, lease.ResourceVersion, time.Now().Format(metav1.RFC3339Micro))
		var response bytes.Buffer
		if err := k.do(k.write(method, path, jsonType, body), &response); err != nil {
			return err
		}
		if err := json.Unmarshal(response.Bytes(), &lease); err != nil {
			return err
		}
		if err := sleep(ctx, renewInterval); err != nil {
			return err
		}
	}
}

// startPods watches the node's pods, and reports each new one as running.
func (k *kubelet) startPods(ctx context.Context) error {
	c, err := k.dial(ctx)
	if err != nil {
		return err
	}
	c.retries = true
	const watch = "/api/v1/pods?watch=true&resourceVersion=0&fieldSelector=spec.nodeName%3D"
	stream, err := c.send(k.get(watch+k.name, jsonType))
	if err != nil {
		return err
	}
	if err := c.conn.SetDeadline(time.Time{}); err != nil {
		return err
	}
	for events := json.NewDecoder(stream); ; {
		var event struct {
			Type   string
			Object struct{ Metadata struct{ Name string } }
		}
		if err := events.Decode(&event); err != nil {
			return fmt.Errorf("watch the pods of %s: %w", k.name, err)
		}
		if event.Type == "ADDED" {
			path := podsPath + "/" + event.Object.Metadata.Name + "/status"
			patch := k.write(http.MethodPatch, path, "application/strategic-merge-patch+json", runningStatus)
			if err := k.do(patch, io.Discard); err != nil {
				return err
			}
		}
	}
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d):
		return nil
	}
}
