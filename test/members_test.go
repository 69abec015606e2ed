package test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/test/e2e"
)

// TestMembersAreOneStore has clients with kubectl's verbs, and watchers, at three servers of which the leader is killed with SIGKILL again and
// again. As every answer names a resourceVersion, and these count up, the watchers' events are the one history that all answers must fit:
//
//	a write     is one event, above all that anybody had been told when it was asked for; an update is the next one after its resourceVersion
//	a get       is the newest of its object at some moment after that
//	a list      is the whole namespace as it was at its resourceVersion, which is no older than that
//	a watcher   sees every event once and in order, whichever members it was at
//
// raftlog's TestLinearizability asks the same of the log, with worse faults. KUBEROW_KILL_ROUNDS sets the rounds.
func TestMembersAreOneStore(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	rounds := 2
	if n, err := strconv.Atoi(os.Getenv("KUBEROW_KILL_ROUNDS")); err == nil {
		rounds = n
	}
	m := startMembers(t)
	h := m.observe()
	for range rounds {
		h.awaitAnswers(100)
		leader := m.killLeader()
		begun := time.Now()
		h.awaitWrites(1)
		t.Logf("member %d led, and was killed: written again after %s", leader, time.Since(begun).Round(time.Millisecond))
		h.awaitAnswers(100)
		m.run("start", filepath.Join(m.dir, strconv.Itoa(leader)))
		m.awaitMember(leader)
	}
	h.end()
	h.judge()
}

// members are the servers of `kuberow cluster up 3`.
type members struct {
	t       *testing.T
	dir     string
	clients [4]*rest.RESTClient // by member
	latest  *e2e.Process        // of run
}

func startMembers(t *testing.T) *members {
	t.Helper()
	return startMembersIn(t, filepath.Join(t.TempDir(), "members"))
}

func startMembersIn(t *testing.T, dir string) *members {
	t.Helper()
	needBinary(t)
	m := &members{t: t, dir: dir}
	m.run("up", "3", "--data-dir", m.dir)
	for member := 1; member <= 3; member++ {
		m.awaitMember(member)
	}
	return m
}

// run runs kuberow cluster until the end of the test.
func (m *members) run(args ...string) {
	m.t.Helper()
	cmd := exec.Command(e2e.Kuberow(m.t), append([]string{"cluster"}, args...)...)
	p, err := e2e.Start(cmd)
	e2e.Must(m.t, err)
	m.latest = p
	m.t.Cleanup(func() {
		_ = p.Stop(os.Interrupt)
		if m.t.Failed() {
			m.t.Logf("kuberow cluster %v said\n%s", args, p.Output())
		}
	})
}

// await waits until a condition holds.
func (m *members) await(what string, holds func() bool) {
	m.t.Helper()
	look := time.NewTicker(10 * time.Millisecond)
	defer look.Stop()
	for end := time.Now().Add(patience); !holds(); <-look.C {
		if time.Now().After(end) {
			m.t.Fatalf("after %s still not: %s", patience, what)
		}
	}
}

// awaitMember waits until a member answers, and knows how to reach it from then on.
func (m *members) awaitMember(member int) {
	m.t.Helper()
	m.await(fmt.Sprintf("an answer of member %d", member), func() bool {
		e2e.Must(m.t, m.latest.Err())
		config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(m.dir, strconv.Itoa(member), "kubeconfig"))
		if err != nil {
			return false
		}
		config.APIPath, config.GroupVersion = "/api", &corev1.SchemeGroupVersion
		config.NegotiatedSerializer, config.QPS, config.Timeout = scheme.Codecs.WithoutConversion(), -1, 10*time.Second
		client, err := rest.RESTClientFor(config)
		if err != nil {
			m.t.Fatal(err)
		}
		// A Table needs the SQL views, which are the last write of a start. A full disk before it fails the start.
		table := client.Get().SetHeader("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io")
		if table.Resource("namespaces").Do(m.t.Context()).Error() != nil {
			return false
		}
		if m.clients[member] == nil { // a member has the address that it had before
			m.clients[member] = client
		}
		return true
	})
}

func (m *members) killLeader() (leader int) {
	m.t.Helper()
	m.await("a leader", func() bool {
		for member := 1; member <= 3; member++ {
			out, _ := exec.Command(e2e.Kuberow(m.t), "member", "list", "--data-dir", filepath.Join(m.dir, strconv.Itoa(member))).Output()
			for line := range strings.Lines(string(out)) {
				if words := strings.Fields(line); len(words) > 2 && words[2] == "leader" {
					leader, _ = strconv.Atoi(words[1])
				}
			}
		}
		return leader != 0
	})
	text, err := os.ReadFile(filepath.Join(m.dir, strconv.Itoa(leader), "pid"))
	if err != nil {
		m.t.Fatal(err)
	}
	pid, _ := strconv.Atoi(strings.TrimSpace(string(text)))
	process, err := os.FindProcess(pid)
	if err == nil {
		err = process.Kill()
	}
	if err != nil {
		m.t.Fatal(err)
	}
	return leader
}
