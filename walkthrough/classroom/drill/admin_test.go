package drill

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kuberow/internal/base/screen"
)

var admin = Options{Admin: true}

// adminFaults returns all faults of the admin level if there are no names.
func adminFaults(t *testing.T, names ...string) []fault {
	t.Helper()
	all, err := loadFaults(true)
	must(t, err)
	return slices.DeleteFunc(all, func(f fault) bool { return names != nil && !slices.Contains(names, f.Name) })
}

// repairOrder rotates the faults by n, but leaves those that need kubectl until the API is back.
func repairOrder(n int, faults ...fault) []fault {
	order := slices.Concat(faults[n%len(faults):], faults[:n%len(faults)])
	if faults[0].Topic == "etcd" || faults[0].Topic == "API server" {
		slices.SortStableFunc(order, func(a, b fault) int { return len(a.Objects) - len(b.Objects) })
	}
	return order
}

func TestEachAdminFault(t *testing.T) {
	faults := adminFaults(t)
	if testing.Short() {
		faults = adminFaults(t, "apiserver-yaml", "kubelet-stopped")
	}
	d := startWith(t, admin).drill // shared to save time: each fault leaves a working shop
	for _, f := range faults {
		ok := t.Run(f.Name, func(t *testing.T) {
			s := student{d, t}
			d.incidents = nil
			must(t, d.breakShop(t.Context(), []fault{f}))
			if result := d.check(t.Context()); !isSymptom(result) {
				t.Fatalf("at the start: %s", describe(result))
			}
			if len(f.Hints) != 2 || d.incidents[0].undoneBy(s.changes()) {
				t.Errorf("it has %d hints besides its cause, or is undone from the start", len(f.Hints))
			}
			s.solve(f)
			if !d.incidents[0].undoneBy(s.changes()) {
				t.Errorf("the fix does not restore the original:\n%s", d.review(screen.Screen{}, s.changes()))
			}
		})
		if !ok {
			return
		}
	}
}

func TestAdminCombinations(t *testing.T) {
	for seed := range max(1, *seeds/4) {
		faults := choose(adminFaults(t), strconv.Itoa(seed), MaxFaults)
		order := repairOrder(seed, faults...)
		t.Run(namesOf(order), func(t *testing.T) { startWith(t, admin, faults...).solve(order...) })
	}
}

func TestOtherAdminRepairsCount(t *testing.T) {
	s := startWith(t, admin, adminFaults(t, "etcd-certificate", "kubelet-max-pods", "scheduler-moved")...)
	s.run("kuberow ssh control-plane 'cd /etc/kubernetes/pki/etcd; cp server.crt server.cert'",
		"kuberow ssh control-plane kubeadm init phase control-plane scheduler")
	s.awaitAPI()
	s.wantBroken()
	s.run("kubectl taint node control-plane node-role.kubernetes.io/control-plane-")
	s.wantSolved()
	s.wantReview("server.cert", "created", "deleted", "node/control-plane", "You reset files with kubeadm")
}

// awaitAPI skips the back-off of a repaired component.
func (s student) awaitAPI() {
	s.t.Helper()
	must(s.t, retry(s.t.Context(), setupTimeout, func(ctx context.Context) error {
		return errors.Join(s.advanceClock(ctx), s.api.Get().AbsPath("/api").Do(ctx).Error())
	}))
}

// A class hub stops an idle student's drill, and resumes it later.
func TestResumeWhileTheAPIIsDown(t *testing.T) {
	t.Parallel()
	o := Options{Admin: true, Dir: t.TempDir()}
	faults := adminFaults(t, "apiserver-etcd-port", "kubelet-server")
	d, err := open(t.Context(), o)
	must(t, err)
	must(t, d.breakShop(t.Context(), faults))
	// An earlier release had other default files.
	d.broken.nodes[worker]["/var/lib/kubelet/config.yaml"] = []string{"kind: KubeletConfiguration"}
	delete(d.broken.nodes["control-plane"], "/etc/kubernetes/admin.conf")
	must(t, errors.Join((&session{drill: d, options: o}).save(), d.desk.Close()))
	resumed, err := resume(t.Context(), o, faults)
	must(t, err)
	t.Cleanup(func() { must(t, resumed.desk.Close()) })
	s := student{resumed.drill, t}
	if !isSymptom(resumed.result) || len(s.changes()) > 0 {
		t.Fatalf("resumed with %s, and the changes %v", describe(resumed.result), s.changes())
	}
	outage := s.api.Get().AbsPath("/api").Do(t.Context()).Error()
	if outage == nil || strings.Contains(outage.Error(), "kube-apiserver") {
		t.Errorf("the outage must not name its cause, but a request returned %v", outage)
	}
	s.run(faults[0].Fix)
	if hint := s.nextHint(s.changes()); !strings.HasSuffix(hint, faults[1].Hints[0]) {
		t.Errorf("after the first fix, the hint is %q", hint)
	}
	s.solve(faults[1])
	s.wantReview("node-1: /etc/kubernetes/kubelet.conf", "control-plane:6433")
}
