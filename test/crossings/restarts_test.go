package crossings

import (
	"net/http"
	"os"
	"path/filepath"

	"kuberow/server/feature"
)

var restart = event{
	name: "a restart", weight: 4, possible: (*run).canRestart,
	happen: func(r *run) { r.restartAll(r.anySignal(), r.anyStart()) },
}

var crashDuringWrites = event{
	name: "kill -9 during writes and another command", weight: 3,
	possible: func(r *run) bool { return r.canRestart() && r.isWritable() },
	happen:   (*run).crashDuringWrites,
}

func (r *run) crashDuringWrites() {
	m := r.anyMember()
	commands := [][]string{{"compact"}, {"snapshot", "save", r.newPath("snapshot")}, {"fork", r.newPath("unused")}}
	if r.hasOwnClock() {
		commands = append(commands, []string{"clock", "+30s"})
	}
	command := r.launch(r.dir, append(pick(r, commands...), "--data-dir", m.dir)...)

	// Whether these objects exist depends on timing, so the workload must not pick them later.
	var objects []object
	var bodies []string
	for range 30 {
		o := r.newValueObject(pick(r, configMaps, secrets), "default")
		o.offLimits = true
		objects = append(objects, o)
		bodies = append(bodies, r.encode(r.manifest(o, data(o))))
	}
	answers := make(chan response, len(objects))
	go func() {
		for i, o := range objects {
			answers <- m.api.send(http.MethodPost, o.kind.path(o.namespace), bodies[i])
		}
	}()
	killAt := 1 + r.random.IntN(len(objects)/2)
	for i, o := range objects {
		if i == killAt {
			r.stop(os.Kill, r.members...)
		}
		if answer := <-answers; answer.ok() {
			r.note("create %s: %d", o, answer.code)
			r.recordCreation(o, answer)
		}
	}
	r.startAll(r.anyStart())
	r.succeeds(command) // it may fail, but must not hang
}

var crashDuringStart = event{
	name: "kill -9 during a start", weight: 1,
	possible: func(r *run) bool { return r.canRestart() && !r.has(feature.Members) },
	happen: func(r *run) {
		m := r.members[0]
		r.stop(os.Interrupt, m)
		// The first file appears when the database is opened, and the second when the API is served.
		sign := filepath.Join(m.dir, pick(r, "cluster.db-wal", "kubeconfig"))
		r.must(os.Remove(filepath.Join(m.dir, "kubeconfig")))
		kind := r.anyStart()
		r.launchMember(m, kind, r.startCommand(m, r.flags(kind)))
		r.await("the server to write "+sign, func() error {
			_, err := os.Stat(sign)
			return err
		})
		m.server = m.command.cmd.Process
		r.stop(os.Kill, m)
		r.start(r.anyStart(), m)
	},
}

// upgrade is the first event of a cluster that the last release created. It is a rolling one if there are members.
var upgrade = event{
	name: "an upgrade from the last release",
	happen: func(r *run) {
		r.binary = os.Getenv("KUBEROW")
		for _, m := range r.members {
			r.stop(r.anySignal(), m)
			r.start(r.anyStart(), m)
			r.work()
		}
	},
}
