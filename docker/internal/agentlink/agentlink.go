package docker

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/docker/docker/api/types/container"

	"kuberow/docker/internal/agent"
	"kuberow/internal/network/netmodel"
)

// agentTimeout bounds starting the agent, and each update of its state.
const agentTimeout = 2 * time.Minute

// agentLink is the server's side of the agent. The zero value is ready to use, and connects on demand.
type agentLink struct {
	mu      sync.Mutex
	current *agentConnection

	image     atomic.Pointer[string]
	host      atomic.Pointer[netmodel.Host]
	model     atomic.Pointer[netmodel.Model] // used if there is no host
	api       atomic.Pointer[apiListener]
	policyErr atomic.Pointer[error]
	sandboxes sync.Map // pod UID -> agent.Sandbox; saves each probe a call to the engine
}

// agentConnection is one attempt to attach, and the resulting session.
type agentConnection struct {
	cancel  context.CancelFunc
	ready   chan struct{} // closed once the next three fields are final
	err     error
	session *agent.Session
	node    *agent.Process

	pushing sync.Mutex // keeps an older model from overtaking a newer one
	sent    agent.Network
	encoded []byte // sent, as JSON
}

func (c *agentConnection) broken() bool {
	select {
	case <-c.ready:
		return c.err != nil || c.session.Closed()
	default:
		return false
	}
}

// close detaches from the agent, which keeps running.
func (l *agentLink) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if c := l.current; c != nil {
		c.cancel()
		if <-c.ready; c.err == nil {
			_ = c.session.Close()
		}
		l.current = nil
	}
}

// connectAgent returns the current connection. Callers share one attempt, which continues if they give up: the first
// may be a probe with a timeout of one second.
func (r *Runtime) connectAgent(ctx context.Context) (*agentConnection, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	r.link.mu.Lock()
	c := r.link.current
	if c == nil || c.broken() {
		attempt, cancel := context.WithTimeout(context.Background(), agentTimeout)
		c = &agentConnection{cancel: cancel, ready: make(chan struct{})}
		r.link.current = c
		go func() {
			defer close(c.ready)
			defer cancel()
			c.err = r.establish(attempt, c)
		}()
	}
	r.link.mu.Unlock()
	select {
	case <-c.ready:
		return c, c.err
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for the agent: %w", ctx.Err())
	}
}

func (r *Runtime) agentSession(ctx context.Context) (*agent.Session, error) {
	c, err := r.connectAgent(ctx)
	if err != nil {
		return nil, err
	}
	return c.session, nil
}

func (r *Runtime) establish(ctx context.Context, c *agentConnection) error {
	r.link.sandboxes.Clear() // the engine may have restarted, or another member may have replaced them
	process, err := r.ensureAgent(ctx)
	if err != nil {
		return err
	}
	if c.node, err = r.ensureNode(ctx); err != nil {
		return err
	}
	if c.session, err = r.attachAgent(ctx, process.Container); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = c.session.Close() })()
	go c.session.ServeInbound(r.acceptInbound)
	if err = r.push(ctx, c); err == nil {
		err = r.adoptSandboxes(ctx, c.session)
	}
	if err != nil {
		_ = c.session.Close()
	}
	return err
}

// push sends the current state, unless the agent has it already.
func (r *Runtime) push(ctx context.Context, c *agentConnection) error {
	c.pushing.Lock()
	defer c.pushing.Unlock()
	state := agent.Network{Model: r.networkModel(), Node: c.node}
	state.Gateway, _ = netip.ParseAddr(r.Gateway) // the engine has accepted it
	if api := r.link.api.Load(); api != nil {
		state.API = api.addr
	}
	if state == c.sent {
		return nil
	}
	encoded, err := json.Marshal(state)
	if err != nil || bytes.Equal(encoded, c.encoded) {
		c.sent = state
		return err
	}
	c.sent, c.encoded = agent.Network{}, nil
	// An abandoned request could still be applied after the next one.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), agentTimeout)
	defer cancel()
	response, err := c.session.Call(ctx, agent.Request{Network: &state})
	if err != nil {
		return fmt.Errorf("update the agent: %w", err)
	}
	r.reportPolicyError(response.PolicyError)
	if !response.Retry {
		c.sent, c.encoded = state, encoded
	}
	return nil
}

func (r *Runtime) reportPolicyError(reason string) {
	if reason == "" {
		r.link.policyErr.Store(nil)
	} else if r.link.policyErr.Swap(new(errors.New(reason))) == nil {
		r.Logger.Warn("cannot install nftables rules in pods; NetworkPolicies are not enforced, "+
			"and Services do not preserve client addresses", "error", reason)
	}
}

// adoptSandboxes tells a new agent about the pods that are already running.
func (r *Runtime) adoptSandboxes(ctx context.Context, session *agent.Session) error {
	running, err := r.containers(ctx, container.ListOptions{Filters: r.mine("", labelRole+"="+roleSandbox)})
	if err != nil {
		return fmt.Errorf("list sandboxes: %w", err)
	}
	for _, c := range running {
		sandbox, err := r.inspectSandbox(ctx, c.ID)
		if err == nil && sandbox.Addr.IsValid() {
			_, err = session.Call(ctx, agent.Request{SetUp: &sandbox})
		}
		if errors.Is(err, errSandboxStopped) || errors.Is(err, agent.ErrNoAccess) {
			continue
		}
		if _, fromAgent := errors.AsType[*agent.Error](err); fromAgent {
			r.Logger.Warn("cannot set up the network of a running pod", "pod", c.Labels[labelPod], "error", err)
		} else if err != nil {
			return err
		}
	}
	return nil
}
