package sqlstore

import (
	"database/sql/driver"
	"strings"
	"sync"

	"modernc.org/sqlite"
)

// The guard: a table that the log feeds takes rows from this process alone. One DELETE FROM live by hand
// would leave a store that no member agrees with, and nothing would tell. So each of these tables has triggers that name a
// function which only the server has. Whoever else writes gets SQLite's own error, and the name says what to do:
//
//	no such function: only_the_server_writes_here__insert_into_proposal
//
// SQLite looks the function up when it prepares a statement. It never calls it, as the CASE says, so
// the server's writes pay next to nothing.

// guarded are the tables that change by Tx alone. Not here: proposal, clock_step, controller, clock_pin, raft_lab and fault_rule, which are for others to write.
var guarded = []string{"kv", "live", "label", "field", "owner", "resource", "lease", "request", "store", "raft_log", "raft_state", "raft_member", "raft_overwritten",
	"raft_progress", "sweep", "client_compaction", "volume_file", "container_log", "setting", "api_request", "refused_write"}

const guardFunction = "only_the_server_writes_here__insert_into_proposal"

// guards lists the triggers.
func guards() (all []schemaObject) {
	for _, table := range guarded {
		for _, change := range []string{"INSERT", "UPDATE", "DELETE"} {
			name := table + "_" + strings.ToLower(change)
			sql := "CREATE TRIGGER " + name + " BEFORE " + change + " ON " + table +
				" WHEN CASE WHEN 0 THEN " + guardFunction + "() END BEGIN SELECT 1; END"
			all = append(all, schemaObject{Type: "trigger", Name: name, Table: table, SQL: sql})
		}
	}
	return all
}

// letWrite gives the connections of this process the function.
var letWrite = sync.OnceValue(func() error {
	return sqlite.RegisterScalarFunction(guardFunction, 0, func(*sqlite.FunctionContext, []driver.Value) (driver.Value, error) { return int64(1), nil })
})

func isTrigger(o schemaObject) bool { return o.Type == "trigger" }
