package server

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/internal/base/dbfile"
	"kuberow/internal/base/screen"
	"kuberow/sqlstore"
)

const (
	saveTimeout  = 10 * time.Second // for one attempt to store the settings
	saveInterval = time.Second
)

// remember stores the flags of this start, and whether it encrypts. A full disk or an election must not keep the
// server from starting, so after a failure it continues in the background.
func (c *Cluster) remember(ctx context.Context) {
	err := c.saveSettings(ctx)
	if err == nil || ctx.Err() != nil {
		return
	}
	c.log.Warn("failed to store the flags of this start; retrying", "error", err)
	c.spawn(func(ctx context.Context) {
		_ = wait.PollUntilContextCancel(ctx, saveInterval, false, func(ctx context.Context) (bool, error) {
			return c.saveSettings(ctx) == nil, nil
		})
	})
}

func (c *Cluster) saveSettings(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	if rows := c.config.RowsToSave(); len(rows) > 0 {
		if err := c.member.saveSettings(ctx, rows...); err != nil {
			return err
		}
	}
	return c.api.secrets.recordConfiguration(ctx)
}

// EndLessonSetup records that the writes so far were not the student's. It creates no revision.
func EndLessonSetup(ctx context.Context, c *Cluster) error {
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	row := sqlstore.Pair{Name: dbfile.LessonSetupSetting, Value: fmt.Sprint(c.store.Revision())}
	return c.member.saveSettings(ctx, row)
}

// saveSettings replaces rows of the setting table on all members. Unlike podStore, it works on a follower.
func (m *member) saveSettings(ctx context.Context, rows ...sqlstore.Pair) error {
	_, err := m.node.Propose(ctx, &sqlstore.Command{PodData: &sqlstore.PodData{Settings: rows}})
	return err
}

// Recalled returns a line with the flags that apply because the cluster remembers them, or "" if there are none.
func Recalled(c *Cluster) string {
	var args []string
	for _, flag := range c.config.Memory.Recalled {
		for _, arg := range flag.Args() {
			args = append(args, screen.QuotePath(screen.Plain(arg)))
		}
	}
	if len(args) == 0 {
		return ""
	}
	return "kuberow: using the remembered flags " + strings.Join(args, " ")
}

// warnOfStrandedWorkers names the real nodes that will look for the API where this start does not serve it.
func (c *Cluster) warnOfStrandedWorkers(ctx context.Context) {
	abandoned := c.config.AbandonedEndpoints(c.api.port)
	if len(abandoned) == 0 {
		return
	}
	var names []string
	const query = `SELECT substr(key, length('/registry/minions/') + 1) FROM live
		WHERE key GLOB '/registry/minions/*' ORDER BY key`
	if err := c.store.TableReader().SelectContext(ctx, &names, query); err != nil {
		names = []string{"unknown: " + err.Error()}
	}
	if len(names) == 0 {
		return
	}
	endpoint := c.config.WorkerEndpoint(c.api.port)
	var advice string
	switch {
	case !c.api.address().IsValid():
		advice = "restart without --bind-address and --advertise-address to serve them again"
	case slices.Contains(abandoned, endpoint):
		advice = "restart with the earlier address, or change --control-plane-endpoint too"
	default:
		advice = "restart with the earlier address, or make sure that https://" + endpoint + " leads here and is the " +
			"server in each one's /etc/kubernetes/kubelet.conf, and restart its kubelet"
	}
	c.log.Warn("workers that connect to "+strings.Join(abandoned, " or ")+" cannot reach this server; "+advice,
		"nodes", strings.Join(names, ","))
}
