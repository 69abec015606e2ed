package drill

import (
	"context"
	"errors"
	"flag"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
)

var seeds = flag.Int("seeds", 2, "number of three-fault drills that TestCombinations solves")

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// faultsNamed returns all faults if there are no names.
func faultsNamed(t *testing.T, names ...string) []fault {
	t.Helper()
	all, err := loadFaults(false)
	must(t, err)
	return slices.DeleteFunc(all, func(f fault) bool { return names != nil && !slices.Contains(names, f.Name) })
}

func namesOf(faults []fault) string {
	var names []string
	for _, f := range faults {
		names = append(names, f.Name)
	}
	return strings.Join(names, "+")
}

type student struct {
	*drill
	t *testing.T
}

func start(t *testing.T, faults ...fault) student {
	t.Helper()
	return startWith(t, Options{}, faults...)
}

func startWith(t *testing.T, o Options, faults ...fault) student {
	t.Helper()
	t.Parallel()
	d, err := open(t.Context(), o)
	must(t, err)
	t.Cleanup(func() { must(t, d.desk.Close()) })
	must(t, d.breakShop(t.Context(), faults))
	return student{d, t}
}

func (s student) run(commands ...string) (output string) {
	s.t.Helper()
	for _, command := range commands {
		text, status, err := s.desk.Type(s.t.Context(), command)
		if strings.Contains(text, "within the past second") { // kubectl restarts a Deployment once a second at most
			s.awaitNextSecond()
			text, status, err = s.desk.Type(s.t.Context(), command)
		}
		if err != nil || status != 0 {
			s.t.Fatalf("%s: status %d, %v\n%s", command, status, err, text)
		}
		output += text
	}
	return output
}

func (s student) awaitNextSecond() {
	second := time.Now().Unix()
	must(s.t, retry(s.t.Context(), setupTimeout, func(context.Context) error {
		if time.Now().Unix() == second {
			return errors.New("the clock has not advanced")
		}
		return nil
	}))
}

func (s student) advanceClock(ctx context.Context) error {
	return datadir.Clock(ctx, s.desk.Cluster().DataDir(), 20*time.Second, io.Discard)
}

// wantBroken advances the clock first, so that pods that are merely starting do not count as a fault.
func (s student) wantBroken() {
	s.t.Helper()
	must(s.t, s.advanceClock(s.t.Context()))
	if result := s.check(s.t.Context()); !isSymptom(result) {
		s.t.Fatalf("want a symptom, got %s", describe(result))
	}
}

func (s student) wantSolved() {
	s.t.Helper()
	err := retry(s.t.Context(), setupTimeout, func(ctx context.Context) error {
		result := s.check(ctx)
		if isSymptom(result) {
			must(s.t, s.advanceClock(s.t.Context()))
		}
		return result
	})
	if err != nil {
		s.t.Fatalf("%s\n%s", describe(err), s.run("kubectl get pods", "kubectl events --types=Warning"))
	}
}

func (s student) changes() []change {
	s.t.Helper()
	changes, err := s.changesSince(s.t.Context(), s.broken)
	must(s.t, err)
	return changes
}

// wantReview checks that every fault has a fix beside it.
func (s student) wantReview(parts ...string) {
	s.t.Helper()
	changes := s.changes()
	review := s.review(screen.Screen{}, changes)
	for _, i := range s.incidents {
		if len(i.changes) == 0 || len(attribute(s.incidents, changes)[i]) == 0 {
			s.t.Errorf("%s lacks its write or its fix:\n%s", i.Name, review)
		}
	}
	wantText(s.t, review, parts...)
	wantText(s.t, s.solution(screen.Screen{}, changes))
}

// wantText also checks the width.
func wantText(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("missing %q in:\n%s", part, text)
		}
	}
	for line := range strings.SplitSeq(text, "\n") {
		if screen.Columns(line) > maxWidth {
			t.Errorf("line is too wide: %s", line)
		}
	}
}

// solve checks that the shop stays broken until the last fault is fixed.
func (s student) solve(faults ...fault) {
	s.t.Helper()
	for _, f := range faults {
		s.wantBroken()
		s.run(f.solution()...)
	}
	s.wantSolved()
	s.wantReview()
}

func TestEachFault(t *testing.T) {
	faults := faultsNamed(t)
	if testing.Short() {
		faults = faultsNamed(t, "image-tag", "quota", "role-verb")
	}
	byTopic := map[string][]fault{}
	for _, f := range faults {
		byTopic[f.Topic] = append(byTopic[f.Topic], f)
	}
	for topic, faults := range byTopic {
		t.Run(topic, func(t *testing.T) {
			d := start(t).drill // shared to save time: each fault leaves a working shop
			for _, f := range faults {
				t.Run(f.Name, func(t *testing.T) {
					d.incidents = nil
					must(t, d.breakShop(t.Context(), []fault{f}))
					student{d, t}.solve(f)
				})
			}
		})
	}
}

func TestCombinations(t *testing.T) {
	count := *seeds
	if testing.Short() {
		count = 1
	}
	for seed := range count {
		faults := choose(faultsNamed(t), strconv.Itoa(seed), MaxFaults)
		order := slices.Concat(faults[seed%MaxFaults:], faults[:seed%MaxFaults])
		t.Run(namesOf(order), func(t *testing.T) { start(t, faults...).solve(order...) })
	}
}

func TestOtherRepairsCount(t *testing.T) {
	s := start(t, faultsNamed(t, "node-selector", "service-selector", "role-verb")...)
	s.run("kubectl label node node-2 disk=ssd",
		"kubectl delete service web",
		"kubectl expose deployment web --port=80 --target-port=8080",
		"kubectl create rolebinding viewer --clusterrole=view --serviceaccount=default:web",
		"kubectl delete ingress shop",
		"kubectl create ingress other --rule=shop.example/*=web:80")
	s.wantSolved()
	s.wantReview("node/node-2", "app: web → frontend", "app: frontend → web", "rolebinding/viewer", "ingress/other")
}

func TestARepairWithSQLIsReviewed(t *testing.T) {
	s := start(t, faultsNamed(t, "zero-replicas")...)
	s.run(`kuberow sql "INSERT INTO proposal (key, patch)
		VALUES ('/registry/deployments/default/catalog', json_set('{}', '$.spec.replicas', 3))"`)
	s.wantSolved()
	s.wantReview("replicas: 0 → 3")
}

func TestBypassingTheApplicationDoesNotCount(t *testing.T) {
	s := start(t, faultsNamed(t, "target-port")...)
	s.run("kubectl run placeholder --image=nginx", "kubectl set selector service/web run=placeholder",
		"kubectl wait --for=condition=Ready pod/placeholder --timeout=3m")
	wantText(t, describe(s.check(t.Context())), "the page lacks the products")
}

func TestHintsFollowTheStudent(t *testing.T) {
	faults := faultsNamed(t, "ingress-host", "service-selector")
	s := start(t, faults...)
	want := func(hints ...string) {
		t.Helper()
		for _, hint := range hints {
			if got := s.nextHint(s.changes()); !strings.HasSuffix(got, hint) {
				t.Errorf("got hint %q, want %q", got, hint)
			}
		}
	}
	want(faults[0].Hints[0])
	s.run(faults[0].Fix, "kubectl set selector service/web app=still-wrong")
	want(faults[1].Hints...)
	want(faults[1].Cause, lastHint, lastHint)
}
