package server

import (
	"context"
	"errors"
	"os"
	"runtime"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/api/simulate"
	"kuberow/controllers"
	"kuberow/internal/base/wakeup"
	"kuberow/internal/model/nodeos"
	"kuberow/server/datadir"
	"kuberow/server/settings"
)

// Run is a whole server process: it starts a cluster, calls ready once its nodes are schedulable, and returns when ctx has ended or the cluster cannot go on.
func Run(ctx context.Context, config Config, ready func(*Cluster) error) error {
	running, err := start(ctx, config, nil)
	if err != nil {
		return err
	}
	running.awaitNodes(ctx)
	if err := ready(running); err != nil {
		return errors.Join(err, running.Stop())
	}
	select {
	case <-ctx.Done():
	case <-running.Failed():
	}
	failure := running.failure()
	err = running.Stop()
	if failure != nil {
		return failure // not joined, because Stop repeats a failure of the store
	}
	return err
}

// WhileParentLives ends with ctx, or when the process has ended that started this one, however it did: a test that was killed leaves no server behind.
func WhileParentLives(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	parent := os.Getppid()
	go func() {
		defer cancel()
		if runtime.GOOS == "windows" { // where any process can be waited for, and the number of a dead parent stays
			if p, err := os.FindProcess(parent); err == nil {
				_, _ = p.Wait()
			}
			return
		}
		for os.Getppid() == parent {
			select {
			case <-wakeup.Next(500 * time.Millisecond):
			case <-ctx.Done():
				return
			}
		}
	}()
	return ctx, cancel
}

const (
	nodesTimeout  = 15 * time.Second // after which the cluster is announced without its nodes
	nodesInterval = 5 * time.Millisecond
)

// awaitNodes returns when the virtual nodes are schedulable, or when waiting would not make them so. A deterministic
// cluster has registered them during its start, and a fork of an import keeps the source's.
func (c *Cluster) awaitNodes(ctx context.Context) {
	if c.config.Runtime == settings.None { // a member that joins next must find the kind of nodes in its snapshot
		_ = wait.PollUntilContextTimeout(ctx, nodesInterval, nodesTimeout, true, func(ctx context.Context) (bool, error) {
			return datadir.HasRealNodes(ctx, c.store.TableReader()), c.failure() // which the caller reports
		})
		return
	}
	if c.plane != nil && c.plane.Health(nodeos.APIServer) != nil { // pods without a current mirror start again
		_ = c.nodesSettled(ctx) // if it stays down, every request says why
	}
	if !c.config.Mode.Live() || !c.runs(ctx, "node-fleet") {
		return
	}
	pending := c.api.pods.Starting
	untaints := c.runs(ctx, "node-lifecycle-controller")
	err := wait.PollUntilContextTimeout(ctx, nodesInterval, nodesTimeout, true, func(ctx context.Context) (bool, error) {
		for len(pending) > 0 {
			obj, _ := c.api.server.Reader().Get(ctx, controllers.Nodes, "", pending[0]) // fails until it registers
			if node, _ := obj.(*corev1.Node); node == nil || c.isStarting(node, untaints) {
				break
			}
			pending = pending[1:]
		}
		if len(pending) == 0 || c.failure() != nil {
			return true, nil //nolint:nilerr // the cluster reports its own failure
		}
		leaderless := c.config.Mode == settings.Replicated && c.Member().Leader == 0
		return leaderless, nil
	})
	if err != nil && ctx.Err() == nil {
		c.log.Warn("a node is not ready yet; see kubectl describe nodes", "node", pending[0])
	}
}

// isStarting reports whether a node that is not schedulable will become so without the user's help.
func (c *Cluster) isStarting(node *corev1.Node, untaints bool) bool {
	if node.Annotations[simulate.NodeFailure] != "" {
		return false
	}
	if simulator := c.leader.Simulator.Load(); simulator != nil {
		if kubelet, modelled := simulator.NodeKubelet(node.Name); modelled && !kubelet.Connected {
			return false
		}
	}
	if !isReady(node.Status.Conditions) {
		k := c.leader.Kubelet.Load() // nil on a follower
		return k == nil || k.Starting() || isReady(k.NodeConditions(node.CreationTimestamp))
	}
	return untaints && slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool {
		return t.Key == corev1.TaintNodeNotReady || t.Key == corev1.TaintNodeUnreachable
	})
}

func isReady(conditions []corev1.NodeCondition) bool {
	return slices.ContainsFunc(conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
	})
}

// runs reports whether a controller is enabled and has not been stopped.
func (c *Cluster) runs(ctx context.Context, name string) bool {
	switches, _ := datadir.SwitchesIn(ctx, c.store.TableReader()) // without them, the flag decides
	running, listed := switches[name]
	return c.config.Enables(name) && (running || !listed)
}
