package nodes

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"time"

	"kuberow/api"
	"kuberow/api/auth"
	"kuberow/api/kinds"
	"kuberow/controllers"
	"kuberow/docker/dockerhost"
	"kuberow/raftlog"
	"kuberow/server/imported"
	"kuberow/server/internal/plane"
	"kuberow/server/settings"
	"kuberow/simulator/podstore"
	"kuberow/sqlstore"
)

// Term is what the server gives the nodes for one term of its leadership.
type Term struct {
	Config  *settings.Settings
	Version string // of Kubernetes
	Log     *slog.Logger
	Clock   controllers.Clock
	Leader  *Leader

	Store *sqlstore.Store
	Raft  *raftlog.Node
	Pods  *podstore.Store // Raft rejects its writes after the term

	API      *api.Server
	Handler  http.Handler // the API, as pods in this process see it
	Registry *kinds.Registry
	Cluster  *kinds.Cluster
	Port     int                // of the HTTPS listener
	Admin    auth.Pair          // for kubectl on simulated nodes
	ServeAPI func(net.Listener) // serves the API with TLS, until the listener is closed

	// For the endpoints of the kubelets on Docker.
	CA            auth.Pair
	Authenticator *auth.Authenticator

	Baseline *imported.Baseline // set in a fork of an import
	Plane    *plane.Components  // set with system pods

	// Set in deterministic mode.
	KeySeed io.Reader
	Turn    func(func(pass func(time.Duration)))

	Go   func(func())                 // runs a function that the end of the term waits for
	Fail func(what string, err error) // stops the server

	dockerNodes dockerhost.Nodes // set while pods run on Docker
}

// readRuntime returns the record of where pods ran. Another leader may have written it since this member started.
func (t *Term) readRuntime(ctx context.Context) (settings.RuntimeRecord, error) {
	if t.Config.Mode != settings.Replicated {
		return t.Config.Stored.Runtime, nil
	}
	last, err := settings.ReadRuntime(ctx, t.Store.TableReader(), t.Config.Stored.Forked)
	if err != nil || last.Name == "" || (last.Name == settings.None) == (t.Config.Runtime == settings.None) {
		return last, err
	}
	// This founding member was started for the other kind of node than the first leader.
	err = errors.New("the members disagree about --container-runtime=none; restart this one without that flag")
	t.Fail("shutting down", err)
	return last, err
}

// saveRuntime replaces the record if it differs. A failure is not fatal, because the runtime can be inferred.
func (t *Term) saveRuntime(ctx context.Context, r settings.RuntimeRecord) {
	text, _ := json.Marshal(r) // it has only strings, numbers and addresses
	stored, err := settings.ReadSetting(ctx, t.Store.TableReader(), settings.RuntimeSetting)
	if err == nil && stored != string(text) {
		err = t.saveSetting(ctx, settings.RuntimeSetting, string(text))
	}
	if err != nil && ctx.Err() == nil {
		t.Log.Warn("failed to store the container runtime", "error", err)
	}
}

func (t *Term) saveSetting(ctx context.Context, name, value string) error {
	return t.Pods.Propose(ctx, &sqlstore.PodData{Settings: []sqlstore.Pair{{Name: name, Value: value}}})
}
