// Package dockerhost manages whole clusters on a Docker engine: it finds the engine, reserves each cluster's address
// ranges, and lists and removes what clusters own. Package docker runs the pods.
//
// Ownership is decided by labels alone, never by name.
package dockerhost

import (
	"context"
	"fmt"
	"strings"

	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/client"
)

// Labels on a cluster's containers, volumes and network.
const (
	LabelCluster = "kuberow.dev/cluster"
	LabelRole    = "kuberow.dev/role"

	labelDataDir  = "kuberow.dev/data-dir"
	labelPods     = "kuberow.dev/pod-range"
	labelServices = "kuberow.dev/service-range"
)

// Values of LabelRole.
const (
	RoleSandbox    = "sandbox"
	RoleAgent      = "proxy"
	RolePersistent = "persistent-volume"

	roleLocation = "location"
)

// Engine is a connection to a Docker-compatible engine.
type Engine struct {
	*client.Client
	Product string // name and version, such as "Podman 5.8.2"
}

// Connect connects to the engine that the docker command would use.
func Connect(ctx context.Context) (*Engine, error) {
	options, err := clientOptions()
	if err != nil {
		return nil, err
	}
	c, err := client.NewClientWithOpts(append(options, client.WithAPIVersionNegotiation())...)
	if err != nil {
		return nil, fmt.Errorf("read the Docker settings: %w", err)
	}
	version, err := c.ServerVersion(ctx)
	if err == nil && version.Os != "" && version.Os != "linux" {
		err = fmt.Errorf("it runs %s containers; switch it to Linux containers", version.Os)
	}
	if err != nil {
		_ = c.Close()
		if !strings.Contains(err.Error(), c.DaemonHost()) {
			err = fmt.Errorf("connect to the Docker engine at %s: %w", c.DaemonHost(), err)
		}
		return nil, err
	}
	name := "Docker"
	for _, component := range version.Components {
		if strings.HasPrefix(component.Name, "Podman") {
			name = "Podman"
		}
	}
	return &Engine{c, name + " " + version.Version}, nil
}

// Owner identifies a cluster.
type Owner struct {
	ID      string
	DataDir string // absolute; empty if unknown
}

// Name is the name of the cluster's network, and the prefix of its other objects' names.
func (o Owner) Name() string {
	id := strings.ReplaceAll(o.ID, "-", "")
	return "kuberow-" + id[:min(8, len(id))]
}

// ownedBy selects the objects of one cluster, or of all if id is empty.
func ownedBy(id string) filters.Args {
	return filters.NewArgs(filters.Arg("label", strings.TrimSuffix(LabelCluster+"="+id, "=")))
}
