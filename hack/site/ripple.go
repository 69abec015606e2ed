package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"strings"
	"time"
)

// saveRipple creates the book's Deployment, and returns the web UI's saved page. It has a cluster of its own, because
// no time passes between the writes of a deterministic one.
func saveRipple(ctx context.Context, kuberow string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	w, err := newWorkspace(kuberow)
	if err != nil {
		return nil, err
	}
	defer w.close()
	const serve = "kuberow serve --container-runtime simulated --secure-port 0"
	if _, err := w.start(ctx, serve, "kuberow: ready"); err != nil {
		return nil, err
	}
	const deploy = "kuberow kubectl create deployment shop --image=nginx --replicas=2 && " +
		"kuberow kubectl rollout status deployment/shop"
	if output, err := w.command(ctx, deploy).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%w: %s", err, output)
	}
	return w.savePage(ctx)
}

// savePage returns the web UI's saved page, which opens at the last command.
func (w *workspace) savePage(ctx context.Context) ([]byte, error) {
	link, err := w.start(ctx, "kuberow ui --no-browser", `http://\S+\?key=\w+`)
	if err != nil {
		return nil, err
	}
	jar, err := cookiejar.New(nil)
	if err != nil {
		return nil, err
	}
	client := &http.Client{Jar: jar, Timeout: timeout}
	base, _, _ := strings.Cut(link, "?")
	if _, err := get(client, link); err != nil { // it sets a cookie
		return nil, err
	}
	for { // until the web UI has read the history
		page, err := get(client, base+"save")
		if err == nil || ctx.Err() != nil {
			return page, err
		}
		time.Sleep(pollInterval)
	}
}

func get(client *http.Client, url string) ([]byte, error) {
	response, err := client.Get(url)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("GET %s: %s", url, response.Status)
	}
	return io.ReadAll(response.Body)
}
