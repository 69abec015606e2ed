package crossings

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/base/freeport"
	"kuberow/server/feature"
)

func (r *run) hasMembers() bool { return r.has(feature.Members) }

// newPeerURL reserves a port for the whole run, in which its member may be down for a while.
func (r *run) newPeerURL() string {
	port, err := freeport.Reserve(r.t.Context())
	r.must(err)
	return fmt.Sprint("https://127.0.0.1:", port)
}

type memberStatus struct {
	ID         uint64
	Name, Role string
}

func (r *run) statusOf(m *member) memberStatus {
	var all []memberStatus
	r.get(m, "/members", &all)
	i := slices.IndexFunc(all, func(s memberStatus) bool { return s.Name == filepath.Base(m.dir) })
	if i < 0 {
		r.t.Fatalf("%s is not among the members %v", m.dir, all)
	}
	return all[i]
}

// addMember runs the command that kuberow member add prints, and waits until the new member votes.
func (r *run) addMember(kind start) {
	last, err := strconv.Atoi(filepath.Base(r.members[len(r.members)-1].dir))
	r.must(err)
	name := strconv.Itoa(last + 1)
	output := r.kuberow("member", "add", name, r.newPeerURL(), "--data-dir", r.anyMember().dir)
	m := &member{dir: filepath.Join(r.home, name)}
	r.members = append(r.members, m)
	r.launchMember(m, kind, slices.Concat(r.printed(output), []string{"--data-dir", m.dir}, r.flags(kind)))
	r.awaitReady(m)
	r.await("the promotion of "+m.dir, func() error {
		return expect(r.statusOf(m).Role != "learner", "it is a learner")
	})
}

var memberRestart = event{
	name: "a member is killed and started again", weight: 6, possible: (*run).hasMembers,
	happen: func(r *run) {
		m := r.anyMember()
		r.stop(os.Kill, m)
		r.work()
		if m.command.cmd.Args[2] != "up" {
			r.start(r.anyStart(), m)
			return
		}
		r.await("kuberow cluster up to report the exit", func() error {
			output := m.command.output()
			return expect(strings.Contains(output, "kuberow cluster start "+m.dir), output)
		})
		r.launchMember(m, plainStart, r.printed(m.command.output()))
		r.awaitReady(m)
	},
}

var memberReplacement = event{
	name: "a member is replaced", weight: 2,
	possible: func(r *run) bool { return r.hasMembers() && r.canLeave() },
	happen: func(r *run) {
		r.addMember(r.anyStart())
		old := r.members[1] // kuberow down needs the directory of the first
		id := r.statusOf(old).ID
		r.members = slices.Delete(slices.Clone(r.members), 1, 2)
		r.note("remove %s", old.dir)
		answer := r.request(r.anyMember(), http.MethodDelete, fmt.Sprint("/members/", id), "")
		if !answer.ok() {
			r.t.Fatalf("remove a member: %s", answer)
		}
		r.awaitExit(old)
		r.must(os.RemoveAll(old.dir))
	},
}

var partition = event{
	name: "a member is partitioned", weight: 6,
	possible: func(r *run) bool { return r.allHave(feature.RaftFaults) },
	happen: func(r *run) {
		all := r.members
		isolated := r.anyMember()
		r.kuberow("raft", "partition", fmt.Sprint(r.statusOf(isolated).ID), "--data-dir", r.home)
		r.members = slices.DeleteFunc(slices.Clone(all), func(m *member) bool { return m == isolated })
		r.work()
		r.members = all
		r.kuberow("raft", "heal", "--data-dir", r.home)
		// With --lab, a deposed leader checks writes against its old state until it hears of its successor.
		r.get(isolated, namespaces.path(""), &struct{}{})
	},
}
