// Package agentlink builds the agent's image, runs its containers and keeps the server attached to it.
package agentlink

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/docker/docker/client"

	"kuberow/docker/dockerhost"
	"kuberow/docker/internal/agent"
)

// agentTimeout bounds starting the agent, and each update of its state.
const agentTimeout = 2 * time.Minute

// Link is the server's side of the agent. It connects on demand. Set the fields up to Report before the first call.
type Link struct {
	Engine     *client.Client
	Owner      dockerhost.Owner
	Executable string // runs as the agent if none is embedded; "" is this process's own
	Logger     *slog.Logger

	EnsureNetwork func(context.Context) error
	PauseImage    func(context.Context) (string, error)
	State         func() agent.Network                        // what the agent should serve now
	Inbound       func(net.Conn)                              // takes a connection from a pod to the server
	Adopt         func(context.Context, *agent.Session) error // reports the running pods to a new agent
	Report        func(Support)                               // is called after each update of the agent

	Sandboxes sync.Map // pod UID -> agent.Sandbox; saves each probe a call to the engine

	mu      sync.Mutex
	current *Connection
	image   atomic.Pointer[string]
}

// Support is what the engine lets the agent do.
type Support struct {
	Policy error // why NetworkPolicies are not enforced
	Node   error // why the agent cannot listen in the engine's network namespace
}

// Connection is one attempt to attach, and the resulting session.
type Connection struct {
	cancel  context.CancelFunc
	ready   chan struct{} // closed once the next four fields are final
	err     error
	Session *agent.Session
	Node    *agent.Process
	self    agent.Process

	pushing sync.Mutex // keeps an older model from overtaking a newer one
	sent    agent.Network
	encoded []byte // sent, as JSON
}

func (c *Connection) broken() bool {
	select {
	case <-c.ready:
		return c.err != nil || c.Session.Closed()
	default:
		return false
	}
}

// Close detaches from the agent, which keeps running.
func (l *Link) Close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if c := l.current; c != nil {
		c.cancel()
		<-c.ready
		if c.err == nil {
			_ = c.Session.Close()
		}
		l.current = nil
	}
}

// Connect returns the current connection. Callers share one attempt, which continues if they give up: the first
// may be a webhook call with a short timeout.
func (l *Link) Connect(ctx context.Context) (*Connection, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	l.mu.Lock()
	c := l.current
	if c == nil || c.broken() {
		attempt, cancel := context.WithTimeout(context.Background(), agentTimeout)
		c = &Connection{cancel: cancel, ready: make(chan struct{})}
		l.current = c
		go func() {
			defer close(c.ready)
			defer cancel()
			c.err = l.establish(attempt, c)
		}()
	}
	l.mu.Unlock()
	select {
	case <-c.ready:
		return c, c.err
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for the agent: %w", ctx.Err())
	}
}

// Session returns the session of the current connection.
func (l *Link) Session(ctx context.Context) (*agent.Session, error) {
	c, err := l.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return c.Session, nil
}

func (l *Link) establish(ctx context.Context, c *Connection) error {
	l.Sandboxes.Clear() // the engine may have restarted, or another member may have replaced them
	process, err := l.ensureAgent(ctx)
	if err != nil {
		return err
	}
	c.self = process
	if c.Node, err = l.ensureNode(ctx); err != nil {
		return err
	}
	if c.Session, err = l.attachAgent(ctx, process.Container); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = c.Session.Close() })()
	go c.Session.ServeInbound(l.Inbound)
	if err = l.Push(ctx, c); err == nil {
		err = l.Adopt(ctx, c.Session)
	}
	if err != nil {
		_ = c.Session.Close()
	}
	return err
}

// Push sends the current state, unless the agent has it already.
func (l *Link) Push(ctx context.Context, c *Connection) error {
	c.pushing.Lock()
	defer c.pushing.Unlock()
	state := l.State()
	state.Node = c.Node
	state.Self = c.self
	if state == c.sent {
		return nil
	}
	encoded, err := json.Marshal(state)
	if err != nil || bytes.Equal(encoded, c.encoded) {
		c.sent = state
		return err
	}
	c.sent = agent.Network{}
	c.encoded = nil
	// An abandoned request could still be applied after the next one.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), agentTimeout)
	defer cancel()
	response, err := c.Session.Call(ctx, agent.Request{Network: &state})
	if err != nil {
		return fmt.Errorf("update the agent: %w", err)
	}
	l.Report(Support{Policy: asError(response.PolicyError), Node: asError(response.NodeError)})
	if !response.Retry {
		c.sent = state
		c.encoded = encoded
	}
	return nil
}

func asError(reason string) error {
	if reason == "" {
		return nil
	}
	return errors.New(reason)
}
