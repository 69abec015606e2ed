package replay

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/golden/wire"
)

// A pacer controls the timing on a disposable cluster. It removes races between a command and the controllers, and
// makes the runs of an update differ where they might otherwise agree by chance.
type pacer struct {
	cluster       *cluster
	deterministic bool // such a cluster settles before each response, and always has the same revisions
	earlier       int  // runs of this update

	mu      sync.Mutex
	release *time.Timer // set while finished Jobs are kept
	err     error
}

const (
	// settleLimit bounds each wait, because a controller may itself be waiting for a webhook in the command.
	settleLimit = 5 * time.Second
	// A simulated Job can finish and expire before its client starts to watch it, which a real one is too slow for.
	// So it is kept until the command exits, or for this long in case the command waits for its deletion.
	jobGrace = 30 * time.Second
	// writeDelay makes concurrent writes overlap in the second run, so that no order is recorded for them.
	writeDelay = 40 * time.Millisecond
)

func coreClient(config *clientcmdapi.Config) (*corev1client.CoreV1Client, error) {
	rest, err := clientcmd.NewDefaultClientConfig(*config, nil).ClientConfig()
	if err != nil {
		return nil, err
	}
	rest.QPS = -1
	rest.Timeout = 30 * time.Second
	return corev1client.NewForConfig(rest)
}

// start shifts the revisions of each further run, so that a copy of a resource version is seen to vary.
func (p *pacer) start(ctx context.Context) error {
	if p.earlier == 0 || p.deterministic {
		return nil
	}
	client, err := coreClient(p.cluster.config)
	if err != nil {
		return err
	}
	configMaps := client.ConfigMaps(metav1.NamespaceSystem)
	filler := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "kuberow-replay"}}
	for range 3 * p.earlier {
		_, err := configMaps.Create(ctx, filler, metav1.CreateOptions{})
		if err == nil {
			err = configMaps.Delete(ctx, filler.Name, metav1.DeleteOptions{})
		}
		if err != nil {
			return fmt.Errorf("prepare the cluster: %w", err)
		}
	}
	return nil
}

// before delays a request until the controllers have reacted to the earlier ones.
func (p *pacer) before(ctx context.Context, e *wire.Exchange) {
	if !p.cluster.disposable {
		return
	}
	writes := e.Method != http.MethodGet
	if writes && p.earlier == 1 {
		_ = sleep(ctx, writeDelay) // the command's runner reports a timeout
	}
	if writes && strings.HasPrefix(e.Path(), "/apis/batch/") && p.cluster.running != nil {
		p.keepJobs(ctx)
	}
	if !p.deterministic {
		p.settleBriefly(ctx)
	}
}

func (p *pacer) settleBriefly(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, settleLimit)
	defer cancel()
	_ = p.cluster.settle(ctx) // the wait after each command reports a lasting error
}

func (p *pacer) keepJobs(ctx context.Context) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.release != nil {
		p.release.Reset(jobGrace)
		return
	}
	p.err = errors.Join(p.err, p.cluster.keepJobs(ctx, true))
	p.release = time.AfterFunc(jobGrace, func() { _ = p.finish(ctx) }) // the next call returns the error too
}

// finish lets finished Jobs expire again.
func (p *pacer) finish(ctx context.Context) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.release != nil {
		p.release.Stop()
		p.release = nil
		p.err = errors.Join(p.err, p.cluster.keepJobs(ctx, false))
	}
	return p.err
}
