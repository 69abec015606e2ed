package cli

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/internal/base/errno"
	"kuberow/server"
)

// Most commands know a cluster only by its file. What the file cannot say or do, they ask of the running server, as its admin.

// configOf is for clients of the server of a data directory; agent is how they name themselves.
func configOf(dir, agent string) (*rest.Config, error) {
	file, err := kubeconfigOf(dir)
	if err != nil {
		return nil, err
	}
	config, err := clientcmd.BuildConfigFromFlags("", file)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", file, err)
	}
	config.UserAgent, config.QPS = agent, -1 // no throttle
	// The server is on this machine, even if it does not listen on loopback. Only kuberow wire sets a proxy.
	if config.Proxy == nil {
		config.Proxy = http.ProxyURL(nil)
	}
	config.WarningHandler = rest.NewWarningWriter(os.Stderr, rest.WarningWriterOptions{})
	return config, nil
}

func typedClientOf(dir, agent string) (kubernetes.Interface, error) {
	config, err := configOf(dir, agent)
	if err != nil {
		return nil, err
	}
	return kubernetes.NewForConfig(config)
}

// clientOf gives a client for any path.
func clientOf(dir, agent string) (*rest.RESTClient, error) {
	config, err := configOf(dir, agent)
	if err != nil {
		return nil, err
	}
	config.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
	client, err := rest.UnversionedRESTClientFor(config)
	if err != nil {
		return nil, fmt.Errorf("create a client: %w", err)
	}
	return client, nil
}

// hasSettled says whether nothing is left to do that the command line of a revision began. Where no server runs, nobody does anything.
func hasSettled(ctx context.Context, dir string, revision int64) (bool, error) {
	client, err := clientOf(dir, "kuberow ripple") // anew each time: a server that was started again may have another port
	if errors.Is(err, errOtherCluster) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	err = client.Get().AbsPath(server.SettledPath).Param("revision", strconv.FormatInt(revision, 10)).Param("timeout", look.String()).Do(ctx).Error()
	switch {
	case err == nil, errno.ConnectionRefused(err):
		return true, nil
	case apierrors.IsTimeout(err):
		return false, nil
	}
	return false, fmt.Errorf("check whether revision %d has settled: %w", revision, err)
}

// look is how often a command that follows looks for more.
const look = 200 * time.Millisecond
