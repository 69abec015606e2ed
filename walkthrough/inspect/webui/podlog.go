package webui

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"io/fs"
	"net/http"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/internal/base/errno"
)

// Logs may contain secrets, so only the owner's port serves them, and a saved page has none.

const (
	logLines   int64 = 200
	logBytes   int64 = 256 << 10
	logTimeout       = 10 * time.Second
)

const serverStopped = "logs come from the cluster's server, which is not running"

// containerLog is the end of one container's log, or the reason why there is none.
type containerLog struct {
	Container string `json:"container"`
	Previous  bool   `json:"previous"`
	Text      string `json:"text"`
	Error     string `json:"error"`
}

// podLogs returns the current logs of the pod that a kv row belongs to.
func (p *Page) podLogs(ctx context.Context, req *http.Request) (any, error) {
	id, err := number(req, "id")
	if err != nil {
		return nil, err
	}
	pod, err := p.currentPod(ctx, id)
	if err != nil {
		return nil, err
	}
	config, err := clientcmd.BuildConfigFromFlags("", p.kubeconfig)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, &problem{http.StatusServiceUnavailable, serverStopped}
	}
	if err != nil {
		return nil, err
	}
	config.Timeout = logTimeout
	client, err := corev1client.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	logs := []containerLog{}
	read := func(container string, previous bool) {
		result := client.Pods(pod.Namespace).GetLogs(pod.Name, &corev1.PodLogOptions{
			Container: container, Previous: previous, TailLines: new(logLines), LimitBytes: new(logBytes),
		}).Do(ctx)
		log := containerLog{Container: container, Previous: previous}
		if text, err := result.Raw(); errno.ConnectionRefused(err) {
			log.Error = serverStopped
		} else if err != nil {
			log.Error = result.Error().Error() // unlike err, this has the server's message
		} else {
			log.Text = string(text)
		}
		logs = append(logs, log)
	}
	s := &pod.Status
	for _, c := range slices.Concat(s.InitContainerStatuses, s.ContainerStatuses, s.EphemeralContainerStatuses) {
		read(c.Name, false)
		if c.RestartCount > 0 && c.State.Running != nil {
			read(c.Name, true)
		}
	}
	return logs, nil
}

// currentPod returns the latest state of the pod in a kv row, but not another pod that has taken its name.
func (p *Page) currentPod(ctx context.Context, id int64) (*corev1.Pod, error) {
	key, _, value, err := p.stored(ctx, id)
	if err != nil {
		return nil, err
	}
	var then, now corev1.Pod
	if !strings.HasPrefix(key, podsPrefix) || json.Unmarshal(value, &then) != nil {
		return nil, &problem{http.StatusBadRequest, "only pods have logs"}
	}
	err = p.store.Reader().GetContext(ctx, &value,
		`SELECT value FROM live JOIN kv USING (id) WHERE live.key = ? AND uid = ?`, key, string(then.UID))
	if errors.Is(err, sql.ErrNoRows) {
		return nil, &problem{http.StatusGone, "this pod was deleted, and its logs with it"}
	}
	if err != nil {
		return nil, err
	}
	return &now, json.Unmarshal(value, &now)
}
