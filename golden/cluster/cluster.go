// Package cluster runs a kuberow cluster inside a Go program, usually a test.
// Adjust the result of [DefaultConfig], pass it to [Start], and stop the cluster when the test ends.
//
// This is kuberow's only Go API. Its other packages can change in any release.
package cluster

import (
	"context"

	"kuberow/server"
)

// Config holds the settings of a cluster. Most fields correspond to flags of kuberow serve.
type Config = server.Config

// Cluster is a running cluster. Connect to it with the file that its Kubeconfig method names.
type Cluster = server.Cluster

// DefaultConfig returns the defaults of kuberow serve, except that simulated pods pass their probes and only trivial
// commands exit, which suits most tests.
// Set PodSimulation to "full" to let commands and probes fail.
func DefaultConfig() Config {
	config := server.DefaultConfig()
	config.PodSimulation = server.SimulateReady
	return config
}

// Start starts a cluster and returns when it serves requests.
// ctx bounds only the start; call the Stop method to shut the cluster down.
func Start(ctx context.Context, config Config) (*Cluster, error) { return server.Start(ctx, config) }

// Run starts a cluster and calls ready once its nodes are schedulable.
// It stops the cluster and returns when ctx is canceled, ready returns an error, or the cluster fails.
func Run(ctx context.Context, config Config, ready func(*Cluster) error) error {
	return server.Run(ctx, config, ready)
}
