// Package crossings tests what happens where features meet. It knows the server only as the binary $KUBEROW.
//
// A seed picks a valid combination from the table in server/feature, creates such a cluster, and alternates
// between a workload and random events, such as a restart, a lost key or a restore. A model records what the cluster
// acknowledged, and the invariants compare the two after each event.
//
//	features_test.go    a recipe for each feature, and the choice of a combination
//	founding_test.go    how a cluster with those features is created
//	workload_test.go    the writes, which model_test.go records
//	events_test.go      the table of events; they are in restarts, keys, copies and members
//	readers_test.go     the commands that keep the database open meanwhile
//	invariants_test.go  what must hold after each event
//
// A seed fixes the combination and the events. It does not fix timing, so a failure can take several runs to repeat.
package crossings
