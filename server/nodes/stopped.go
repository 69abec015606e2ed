package nodes

import (
	"context"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"kuberow/controllers"
	"kuberow/server/clock"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// stoppedNodes belong to a read-only cluster, in which no pod runs.
type stoppedNodes struct{ config *settings.Settings }

func (s *stoppedNodes) Describe() string {
	if s.config.Mode == settings.Historical {
		return "not running, as this is a historical view"
	}
	return "not running, as this is a read-only import"
}

func (s *stoppedNodes) Connect(context.Context, *sqlstore.Store, *clock.Stepped) (*settings.Settings, error) {
	return s.config, nil
}

func (s *stoppedNodes) Access(r Routing) *Access {
	noPods := "an imported cluster has no containers; query its source"
	noTraffic := "an imported cluster carries no traffic; use kuberow trace"
	if s.config.Mode == settings.Historical {
		noPods = "no containers run in a historical view; query the running cluster"
		noTraffic = "a historical view carries no traffic; use kuberow trace --at"
	}
	router := kubeletRouter{leader: r.Leader, absent: apierrors.NewServiceUnavailable(noPods)}
	access := &Access{
		Router: router, Usage: router.usage, Shell: router.shell, Names: Names(s.config, nil),
		Gateway: noGateway(noTraffic), PolicyError: policiesEnforced,
	}
	if s.config.HasImportedObjects() {
		access.Router = newImportedRouter(router, s.config, r)
	}
	return access
}

func (s *stoppedNodes) Lead(context.Context, *Term, controllers.Options) (*Running, error) {
	return nil, errors.New("no controllers run in a read-only cluster")
}

func (s *stoppedNodes) Close() (string, error) { return "", nil }
