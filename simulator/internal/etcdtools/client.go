package etcdtools

import (
	"errors"
	"fmt"
	"strings"
	"time"
)

// ErrKeyPair is the error of Server.Connect that a client detects before it dials.
var ErrKeyPair = errors.New("tls: failed to load the key pair")

// requestSteps is the cost of a request, which limits a loop to a few per second.
const requestSteps = 200

func (c *command) endpoints() []string {
	if !c.flags.Has("endpoints") {
		return []string{"127.0.0.1:2379"}
	}
	return strings.Split(strings.Join(c.flags.All("endpoints"), ","), ",")
}

// credential reads the file that a flag names, and returns nil without the flag.
func (c *command) credential(flag string) []byte {
	if !c.flags.Has(flag) {
		return nil
	}
	name := c.flags.String(flag, "")
	if name == "" {
		c.fail(statusBadArgs, "empty string is passed to --%s option", flag)
	}
	return append([]byte{}, c.read(name)...)
}

func (c *command) read(name string) []byte {
	data, err := c.ReadFile(name)
	if err != nil {
		c.fail(statusError, "open %s: %s", name, strings.ToLower(err.Error()))
	}
	return data
}

// dial reports whether an endpoint accepts the client. If not, it waits for the timeout and logs the cause, as a real
// client does after retrying.
func (c *command) dial(endpoint string) bool {
	timeout, err := time.ParseDuration(c.flags.String("command-timeout", "5s"))
	c.check(err)
	ca := c.credential("cacert")
	cert := c.credential("cert")
	key := c.credential("key")
	if (cert == nil) != (key == nil) {
		c.fail(statusError, "KeyFile and CertFile must both be present[key: %s, cert: %s]",
			c.flags.String("key", ""), c.flags.String("cert", ""))
	}
	switch {
	case strings.Contains(endpoint, "://"):
	case ca != nil || cert != nil:
		endpoint = "https://" + endpoint
	default:
		endpoint = "http://" + endpoint
	}
	c.Step(requestSteps)
	if err = c.server.Connect(strings.TrimSuffix(endpoint, "/"), ca, cert, key); errors.Is(err, ErrKeyPair) {
		c.check(err)
	} else if err != nil {
		c.Sleep(timeout)
		c.warn(`{"level":"warn","msg":"retrying of unary invoker failed","target":%q,"error":%q}`,
			endpoint, "rpc error: code = DeadlineExceeded desc = latest balancer error: connection error: "+err.Error())
	}
	return err == nil
}

const timedOut = "context deadline exceeded"

// connect exits unless one of the endpoints accepts the client.
func (c *command) connect() {
	for _, endpoint := range c.endpoints() {
		if c.dial(endpoint) {
			return
		}
	}
	c.fail(statusError, timedOut)
}

func (c *command) member() Member {
	m, err := c.server.Member()
	c.check(err)
	return m
}

func (c *command) get() {
	c.connect()
	pairs, err := c.server.Get(c.args[0], c.flags.Has("prefix"), c.flags.Int("limit", 0))
	c.check(err)
	for _, pair := range pairs {
		if !c.flags.Has("print-value-only") {
			c.Printf("%s\n", pair[0])
		}
		if c.flags.Has("keys-only") {
			pair[1] = ""
		}
		c.Printf("%s\n", pair[1])
	}
}

func (c *command) memberList() {
	c.connect()
	m := c.member()
	c.print("ID,STATUS,NAME,PEER ADDRS,CLIENT ADDRS,IS LEARNER",
		fmt.Sprintf("%x", m.ID), "started", m.Name, m.PeerURLs, m.ClientURLs, false)
}

// eachEndpoint calls report for the endpoints that accept the client, and returns whether all did.
func (c *command) eachEndpoint(failure string, report func(endpoint string)) bool {
	endpoints := c.endpoints()
	ok := true
	if c.flags.Has("cluster") {
		c.connect()
		endpoints = strings.Split(c.member().ClientURLs, ",")
	}
	for _, endpoint := range endpoints {
		if c.dial(endpoint) {
			report(endpoint)
		} else {
			ok = false
			c.warn(failure, endpoint, timedOut)
		}
	}
	return ok
}

func (c *command) endpointHealth() {
	healthy := c.eachEndpoint("%s is unhealthy: failed to commit proposal: %s", func(endpoint string) {
		if c.flags.String("write-out", "") == "table" { // a request takes no simulated time
			c.print("ENDPOINT,HEALTH,TOOK,ERROR", endpoint, true, "0s", "")
		} else {
			c.Printf("%s is healthy: successfully committed proposal: took = 0s\n", endpoint)
		}
	})
	if !healthy {
		c.fail(statusError, "unhealthy cluster")
	}
}

func (c *command) endpointStatus() {
	ok := c.eachEndpoint("Failed to get the status of endpoint %s (%s)", func(endpoint string) {
		m := c.member()
		c.print("ENDPOINT,ID,VERSION,DB SIZE,IN USE,IS LEADER,IS LEARNER,"+
			"RAFT TERM,RAFT INDEX,RAFT APPLIED INDEX,ERRORS",
			endpoint, fmt.Sprintf("%x", m.ID), c.version, formatSize(m.Size), formatSize(m.InUse), true, false,
			m.Term, m.Index, m.Applied, "")
	})
	if !ok {
		c.Exit(statusError)
	}
}
