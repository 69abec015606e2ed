// Package dockerhost manages whole clusters on a Docker engine: it finds the engine, reserves each cluster's address
// ranges, and lists and removes what clusters own. Package docker runs the pods.
//
// Ownership is decided by labels. Containers can inherit labels, so they also need a name that kuberow gave them.
package dockerhost

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/client"
)

// Labels on a cluster's containers, volumes and network.
const (
	LabelCluster = "kuberow.dev/cluster"
	LabelRole    = "kuberow.dev/role"

	labelDataDir  = "kuberow.dev/data-dir"
	labelFileID   = "kuberow.dev/data-dir-id"
	labelPods     = "kuberow.dev/pod-range"
	labelServices = "kuberow.dev/service-range"
)

// Labels on a pod's containers. Those of earlier releases may lack the last three.
const (
	LabelPodUID    = "kuberow.dev/pod-uid"
	LabelNamespace = "kuberow.dev/namespace"
	LabelPod       = "kuberow.dev/pod"
	LabelContainer = "kuberow.dev/container"
	LabelGrace     = "kuberow.dev/grace-period" // the pod's, in seconds
	LabelStopOrder = "kuberow.dev/stop-order"   // within a pod, lower numbers stop first

	LabelRestartPolicy = "kuberow.dev/restart-policy" // the container's own, or else the pod's
)

// Values of LabelRole.
const (
	RoleContainer  = "container" // an application: a container in a pod's spec
	RoleSandbox    = "sandbox"
	RoleAgent      = "proxy"
	RoleNode       = "node" // holds the network namespace and the disk of a separate node
	RolePersistent = "persistent-volume"
	RoleHelper     = "helper" // exists for one operation
	RoleExit       = "exit"   // an empty volume whose labels hold the result of a removed container

	roleLocation = "location"
	roleDial     = "dial" // the helper of earlier releases
)

// Engine is a connection to a Docker-compatible engine.
type Engine struct {
	*client.Client
	Product  string // name and version, such as "Podman 5.8.2"
	Identity        // set by Identify
}

// Identity tells engines apart. Neither field is enough: a socket can be linked to another engine, and before Docker
// 23 all engines of a machine share an ID.
type Identity struct {
	Host string `json:"host"`
	ID   string `json:"id,omitempty"`
}

// Identify sets the engine's Identity.
func (e *Engine) Identify(ctx context.Context) error {
	e.Host = e.DaemonHost()
	if strings.HasPrefix(e.Product, "Podman") { // which returns a new ID every time
		return nil
	}
	info, err := e.Info(ctx)
	if err != nil {
		return fmt.Errorf("describe the Docker engine at %s: %w", e.Host, err)
	}
	e.ID = info.ID
	return nil
}

// Connect connects to the engine that the docker command would use.
func Connect(ctx context.Context) (*Engine, error) { return ConnectTo(ctx, "") }

// ConnectTo connects to a host or a Docker context. An empty target is like Connect.
func ConnectTo(ctx context.Context, target string) (*Engine, error) {
	options, err := optionsFor(target)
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
		return nil, connectError(c.DaemonHost(), err)
	}
	name := "Docker"
	if IsPodman(version) {
		name = "Podman"
	}
	return &Engine{Client: c, Product: name + " " + version.Version}, nil
}

func connectError(host string, err error) error {
	switch {
	case errors.Is(err, fs.ErrNotExist): // for a missing named pipe, the SDK's long message blames privileges
		return fmt.Errorf("no Docker engine is running at %s", host)
	case strings.Contains(err.Error(), host):
		return err
	}
	return fmt.Errorf("connect to the Docker engine at %s: %w", host, err)
}

// IsPodman reports whether an engine's version is Podman's.
func IsPodman(version types.Version) bool {
	return slices.ContainsFunc(version.Components, func(c types.ComponentVersion) bool {
		return strings.HasPrefix(c.Name, "Podman")
	})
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

// Labels returns the labels of an object that belongs to no pod.
func (o Owner) Labels(role string) map[string]string {
	return map[string]string{LabelCluster: o.ID, LabelRole: role}
}

// OwnedBy selects the objects of one cluster, or of all if id is empty.
func OwnedBy(id string) filters.Args {
	return filters.NewArgs(filters.Arg("label", strings.TrimSuffix(LabelCluster+"="+id, "=")))
}

// HasImage reports whether the engine has an image.
func HasImage(ctx context.Context, engine *client.Client, name string) (bool, error) {
	_, err := engine.ImageInspect(ctx, name)
	if cerrdefs.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("inspect image %s: %w", name, err)
	}
	return true, nil
}

// ReadProgress reads the messages of a pull or import to their end, because any of them may be an error.
func ReadProgress(progress io.Reader, advanced func()) error {
	for lines := json.NewDecoder(progress); ; advanced() {
		var line struct {
			Error  string                   `json:"error"`
			Detail struct{ Message string } `json:"errorDetail"`
		}
		if err := lines.Decode(&line); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if message := cmp.Or(line.Detail.Message, line.Error); message != "" {
			return fmt.Errorf("%s", message)
		}
	}
}
