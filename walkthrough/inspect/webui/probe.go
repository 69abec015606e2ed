package webui

import (
	"context"
	"crypto/tls"
	"net/url"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

const (
	probeInterval = 2 * time.Second
	probePatience = 5 * time.Second
)

// prober detects a suspended server. It keeps its lock, and the kernel still accepts its connections, but it completes
// no TLS handshake. Unlike a request, a handshake appears in none of the server's logs.
type prober struct {
	kubeconfig string

	began time.Time
	done  chan struct{} // closed when the probe has ended
}

// isOverdue reports whether a probe has waited too long, and starts the next one if it is due. A probe has no timeout:
// it ends as soon as the server resumes or exits, and abandoned connections would fill the server's backlog.
func (p *prober) isOverdue(ctx context.Context) bool {
	if p.done != nil {
		select {
		case <-p.done:
		default:
			return time.Since(p.began) > probePatience
		}
	}
	if time.Since(p.began) >= probeInterval {
		done := make(chan struct{})
		p.began = time.Now()
		p.done = done
		go func() {
			defer close(done)
			_ = handshake(ctx, p.kubeconfig) // only silence counts; a server that is starting refuses connections
		}()
	}
	return false
}

// handshake connects to the server of a kubeconfig, without its credentials.
func handshake(ctx context.Context, kubeconfig string) error {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}
	address, err := url.Parse(config.Host)
	if err != nil {
		return err
	}
	trust, err := rest.TLSConfigFor(rest.AnonymousClientConfig(config))
	if err != nil {
		return err
	}
	connection, err := (&tls.Dialer{Config: trust}).DialContext(ctx, "tcp", address.Host)
	if err != nil {
		return err
	}
	return connection.Close()
}
