package server

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"net/url"
	"path/filepath"
	"slices"

	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/dockerhost"
	"kuberow/internal/nodeos"
	"kuberow/sqlstore"
)

// The values of Config.ContainerRuntime.
const (
	runtimeAuto      = "auto"
	runtimeDocker    = "docker"
	runtimeSimulated = "simulated"
	runtimeNone      = "none"
)

// runtimeSetting names the row of the setting table that holds a runtimeRecord. sqlstore.Fork does not copy it.
const runtimeSetting = "container-runtime"

// runtimeRecord is where a cluster's pods last ran. On another runtime or engine they would report results that their
// containers never had, and find their volumes empty, so only a flag changes it.
type runtimeRecord struct {
	Name string `json:"name"` // docker, simulated or none; empty for a new cluster

	Real realRecord `json:"real,omitzero"` // set for none

	// The rest is set on Docker. Engine binds only this cluster, and not one that is restored from its snapshot. It
	// also binds only this machine, because members on other machines have their own engines.
	Cluster string              `json:"cluster,omitempty"`
	Machine string              `json:"machine,omitempty"`
	Engine  dockerhost.Identity `json:"engine,omitzero"`
	Ranges  dockerhost.Ranges   `json:"ranges,omitzero"` // for a start while the engine is down
}

// readRuntime reads the record, or infers the runtime of a cluster that an earlier release wrote.
func readRuntime(ctx context.Context, db *sqlx.DB, hasSettings, forked bool) (r runtimeRecord, err error) {
	var text []byte
	if hasSettings {
		err = db.GetContext(ctx, &text, `SELECT max(value) FROM setting WHERE name = ?`, runtimeSetting)
	}
	known := []string{runtimeDocker, runtimeSimulated, runtimeNone}
	if err != nil || json.Unmarshal(text, &r) == nil && slices.Contains(known, r.Name) {
		return r, err
	}
	// Container IDs and node versions start with the runtime's name. In a fork, the rows up to the compact revision
	// describe the original. Docker wins, because it waits where the simulator would guess.
	const query = `
		SELECT coalesce(min(runtime), '') FROM (
			SELECT substr(id, 1, instr(id, '://') - 1) AS runtime FROM (
				SELECT coalesce(json_extract(value, '$.status.containerStatuses[0].containerID'),
					json_extract(value, '$.status.nodeInfo.containerRuntimeVersion')) AS id
				FROM live JOIN kv USING (id), store
				WHERE (live.key GLOB '/registry/pods/*' OR live.key GLOB '/registry/minions/*') AND json_valid(value)
					AND (NOT ? OR mod_revision BETWEEN compact_revision + 1 AND current_revision)))
		WHERE runtime IN ('docker', 'simulated')`
	r = runtimeRecord{}
	return r, db.GetContext(ctx, &r.Name, query, forked)
}

// RemembersRuntime reports whether the cluster in a member's directory has a runtime that "auto" would keep.
func RemembersRuntime(ctx context.Context, dir string) bool {
	stored, err := readStoredFile(ctx, filepath.Join(dir, "cluster.db"))
	return err == nil && stored.runtime.Name != ""
}

// saveRuntime replaces the record if it differs. A failure is not fatal, because the runtime can be inferred.
func (c *controllerManager) saveRuntime(ctx context.Context, r runtimeRecord) {
	text, err := json.Marshal(r)
	var saved bool
	if err == nil {
		const query = `SELECT EXISTS (SELECT * FROM setting WHERE name = ? AND value = ?)`
		err = c.store.Reader().GetContext(ctx, &saved, query, runtimeSetting, string(text))
	}
	if err == nil && !saved {
		settings := []sqlstore.Pair{{Name: runtimeSetting, Value: string(text)}}
		err = c.member.podStore().Propose(ctx, &sqlstore.PodData{Settings: settings})
	}
	if err != nil && ctx.Err() == nil {
		c.log.Warn("failed to store the container runtime", "error", err)
	}
}

// selectSystemPods applies --system-pods or the stored setting. It cannot be turned off, because pods and files would
// be left on nodes that no longer understand them.
func (s *shared) selectSystemPods(context.Context) error {
	c, subject := &s.config, "--system-pods"
	if s.stored.systemPods {
		subject = "the cluster in " + c.DataDir + " has --system-pods, which"
	}
	switch last := s.stored.runtime.Name; {
	case !c.SystemPods && !s.stored.systemPods:
		return nil
	case !c.SystemPods && c.given("system-pods"):
		return wrongFlag("%s cannot be turned off; choose another --data-dir", subject)
	case s.mode == replicated: // only the leader has the nodes' files, which configure the API server
		return wrongFlag("%s does not work with several members", subject)
	case s.stored.importedFrom != "":
		return wrongFlag("%s does not work with imported objects, which have their own nodes", subject)
	case c.ContainerRuntime == runtimeNone || last == runtimeNone:
		return wrongFlag("%s simulates nodes, and does not work with real ones", subject)
	case c.ContainerRuntime == runtimeDocker:
		return wrongFlag("%s needs simulated pods; omit --container-runtime=docker", subject)
	case last == runtimeDocker && c.ContainerRuntime == runtimeAuto:
		return wrongFlag("%s needs simulated pods, and this cluster runs on Docker; choose another --data-dir", subject)
	case c.PodSimulation == SimulateReady:
		return wrongFlag("%s needs pods that can fail; omit --pod-simulation=ready", subject)
	case s.mode&writable != 0 && !selectsKubelet(c.Controllers):
		return wrongFlag("%s runs the API server in a pod, and needs the kubelet in --controllers", subject)
	}
	c.ContainerRuntime = runtimeSimulated
	s.systemPods.Store(true)
	return nil
}

func selectsKubelet(items []string) bool {
	return !slices.Contains(items, "-kubelet") && (slices.Contains(items, "*") || slices.Contains(items, "kubelet"))
}

func (c *controllerManager) recordSystemPods(ctx context.Context) error {
	if c.stored.systemPods || !c.systemPods.Load() {
		return nil
	}
	settings := []sqlstore.Pair{{Name: nodeos.Setting, Value: "true"}}
	return c.member.podStore().Propose(ctx, &sqlstore.PodData{Settings: settings})
}

// machine names the host of this member, or is empty if all members are on this one.
func (s *storedState) machine() string {
	self, _ := s.self()
	u, err := url.Parse(self.PeerURL)
	if err != nil {
		return ""
	}
	if addr, _ := netip.ParseAddr(u.Hostname()); addr.IsLoopback() || u.Hostname() == "localhost" {
		return ""
	}
	return u.Hostname()
}

// lastNodeStatus returns what a node last reported while it ran on Docker, or a zero value.
func lastNodeStatus(ctx context.Context, db *sqlx.DB) (status corev1.NodeStatus, err error) {
	const query = `SELECT coalesce(max(json_extract(value, '$.status')), '{}') FROM live JOIN kv USING (id)
		WHERE live.key = '/registry/minions/node-1' AND json_valid(value)
			AND json_extract(value, '$.status.nodeInfo.containerRuntimeVersion') GLOB 'docker:*'`
	var text []byte
	if err = db.GetContext(ctx, &text, query); err == nil {
		err = json.Unmarshal(text, &status)
	}
	if err != nil {
		return status, fmt.Errorf("read the status of node-1: %w", err)
	}
	return status, nil
}
