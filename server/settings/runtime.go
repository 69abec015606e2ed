package settings

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/jmoiron/sqlx"

	"kuberow/docker/dockerhost"
)

// Runtime says where pods run. Its values are those of --container-runtime.
type Runtime string

// The runtimes.
const (
	Auto      Runtime = "auto" // in Settings: Docker if an engine is reachable, and otherwise the simulator
	Docker    Runtime = "docker"
	Simulated Runtime = "simulated"
	None      Runtime = "none" // real nodes
)

// RuntimeSetting names the row of the setting table that holds a RuntimeRecord. sqlstore.Fork does not copy it.
const RuntimeSetting = "container-runtime"

// RuntimeRecord is where a cluster's pods last ran. On another runtime or engine they would report results that their
// containers never had, and find their volumes empty, so only a flag changes it.
type RuntimeRecord struct {
	Name Runtime `json:"name"` // empty for a new cluster; never Auto

	Isolation Isolation `json:"isolation,omitempty"` // on Docker, and after a move from there; see DockerIsolation

	Real RealRecord `json:"real,omitzero"` // set for None

	// The rest is set on Docker. Engine binds only this cluster, and not one that is restored from its snapshot. It
	// also binds only this machine, because members on other machines have their own engines. After a move to the
	// simulator, all but Ranges stay until the containers are known to be gone.
	Cluster string              `json:"cluster,omitempty"`
	Machine string              `json:"machine,omitempty"`
	Engine  dockerhost.Identity `json:"engine,omitzero"`
	Ranges  dockerhost.Ranges   `json:"ranges,omitzero"` // for a start while the engine is down
	Nodes   dockerhost.Nodes    `json:"nodes,omitzero"`  // set if they are separate; kuberow trace reads their range
}

// ReadRuntime reads the record of a running cluster, which another leader may have changed.
func ReadRuntime(ctx context.Context, db *sqlx.DB, forked bool) (RuntimeRecord, error) {
	text, err := ReadSetting(ctx, db, RuntimeSetting)
	if err != nil {
		return RuntimeRecord{}, err
	}
	return parseOrInferRuntime(ctx, db, text, forked)
}

// parseOrInferRuntime infers the runtime of a cluster that has no record, because an earlier release wrote it.
func parseOrInferRuntime(ctx context.Context, db *sqlx.DB, text string, forked bool) (RuntimeRecord, error) {
	var record RuntimeRecord
	if json.Unmarshal([]byte(text), &record) == nil && slices.Contains([]Runtime{Docker, Simulated, None}, record.Name) {
		return record, nil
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
	var name Runtime
	err := db.GetContext(ctx, &name, query, forked)
	return RuntimeRecord{Name: name}, err
}
