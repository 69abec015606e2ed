package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"
)

const (
	loadTimeout     = 2 * time.Hour
	replicas        = 100 // of each Deployment but the last
	deploymentsPath = "/apis/apps/v1/namespaces/bench/deployments"

	deploymentTemplate = `{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":%[1]q},` +
		`"spec":{"replicas":%[2]d,"selector":{"matchLabels":{"app":%[1]q}},` +
		`"template":{"metadata":{"labels":{"app":%[1]q}},"spec":{%[3]s}}}}`
)

// deploy creates the Deployments that fill the nodes.
func (t *scaleTrial) deploy(ctx context.Context) error {
	c := t.cluster
	requests := []request{c.write(http.MethodPost, "/api/v1/namespaces", jsonType, namespace)}
	for i := 0; i < t.size; i += replicas {
		deployment := fmt.Sprintf(deploymentTemplate, podName(i), min(replicas, t.size-i), smallContainer)
		requests = append(requests, c.write(http.MethodPost, deploymentsPath, jsonType, deployment))
	}
	_, err := c.sendAll(ctx, 1, requests)
	return err
}

// object has the fields of Nodes and Deployments that show progress.
type object struct {
	Spec   struct{ Taints []json.RawMessage }
	Status struct{ AvailableReplicas int }
}

func (t *scaleTrial) awaitPods(ctx context.Context) error {
	return t.awaitCount(ctx, deploymentsPath, t.size, func(d object) int { return d.Status.AvailableReplicas })
}

// awaitCount polls a list until its objects' counts add up to want.
func (t *scaleTrial) awaitCount(ctx context.Context, path string, want int, count func(object) int) error {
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
		// The interval bounds both the error of a short measurement and the load during a long one.
		interval := min(max(time.Since(began)/20, 100*time.Millisecond), 2*time.Second)
		if err := sleep(ctx, interval); err != nil {
			return err
		}
	}
}
