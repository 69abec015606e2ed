package reconcile

import (
	"log/slog"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/utils/clock"

	"kuberow/api/wire"
)

// Clock is what the runner and the kubelet need of k8s.io/utils/clock.
type Clock interface {
	clock.PassiveClock
	NewTimer(time.Duration) clock.Timer
}

// fillConfig replaces what was left out by its default.
func fillConfig(cfg *Config) {
	if cfg.Objects == nil {
		cfg.Objects = wire.NewCache()
	}
	if cfg.Clock == nil {
		cfg.Clock = clock.RealClock{}
	}
	if cfg.Random == nil {
		cfg.Random = rand.String
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.Default()
	}
	if cfg.Parallel == 0 {
		cfg.Parallel = 48
	}
}

// UserOf is who a controller's writes are made by: the service account that
// its bootstrap role is bound to, or whoever Controller.User names.
func UserOf(c *Controller) user.Info {
	if c.User != "" {
		if node, ok := strings.CutPrefix(c.User, NodeUserPrefix); ok {
			return NodeUser(node)
		}
		if c.User == ServerUser {
			return &user.DefaultInfo{Name: c.User, Groups: []string{user.SystemPrivilegedGroup, user.AllAuthenticated}}
		}
		return &user.DefaultInfo{Name: c.User, Groups: []string{user.AllAuthenticated}}
	}
	if c.Account != "" {
		return ServiceAccount(c.Account)
	}
	return ServiceAccount(c.Name)
}

// ServerUser is the API server itself, as its loopback client calls it.
const ServerUser = "system:apiserver"

// NodeUserPrefix starts the names of kubelets.
const NodeUserPrefix = "system:node:"

// NodeUser is the kubelet of a node, as its client certificate says it.
func NodeUser(node string) user.Info {
	return &user.DefaultInfo{Name: NodeUserPrefix + node, Groups: []string{user.NodesGroup, user.AllAuthenticated}}
}

// ServiceAccount is a service account of kube-system, as its token says it.
func ServiceAccount(name string) user.Info {
	return &user.DefaultInfo{
		Name:   "system:serviceaccount:kube-system:" + name,
		Groups: []string{"system:serviceaccounts", "system:serviceaccounts:kube-system", user.AllAuthenticated},
	}
}
