package webui_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"kuberow/walkthrough/inspect/ripple"
)

// expectInOrder checks that a text matches the patterns, one after another.
func expectInOrder(t *testing.T, text string, patterns ...string) {
	t.Helper()
	if !regexp.MustCompile(strings.Join(patterns, `(?s:.*)`)).MatchString(text) {
		t.Errorf("want %q in:\n%s", patterns, text)
	}
}

func (s *served) why(key string) string {
	s.t.Helper()
	sections, err := ripple.Explain(s.t.Context(), s.running.Database(), key)
	if err != nil {
		s.t.Fatal(err)
	}
	var text strings.Builder
	if err := ripple.PrintSections(sections, 0, &text); err != nil {
		s.t.Fatal(err)
	}
	return text.String()
}

// rippleOf draws the last command of a user.
func (s *served) rippleOf(user string) string {
	s.t.Helper()
	origin := column[int64](s, `SELECT max(origin) FROM request WHERE user = ?`, user)[0]
	s.checkRipple(origin)
	rows, err := ripple.Read(s.t.Context(), s.running.Database(), origin)
	if err != nil {
		s.t.Fatal(err)
	}
	var text strings.Builder
	if err := ripple.Print(s.t.Context(), s.running.Database(), ripple.Fold(rows), ripple.Options{}, &text); err != nil {
		s.t.Fatal(err)
	}
	return text.String()
}

// checkDeletionView compares the view why_deleted with package ripple, for every deletion that had to wait.
func (s *served) checkDeletionView() {
	s.t.Helper()
	type row struct {
		ID  int64
		Key string
	}
	for _, last := range column[row](s, `SELECT max(id) AS id, key FROM kv GROUP BY key`) {
		deletion, err := ripple.DeletionAt(s.t.Context(), s.running.Database(), last.ID)
		if err != nil {
			s.t.Fatal(err)
		}
		if deletion == nil {
			continue
		}
		var want []string
		for _, hold := range append(deletion.Holds, ripple.Hold{Release: deletion.Request}) {
			if len(hold.Release) == 0 {
				want = append(want, hold.Name+" 0 0")
			}
			for step, r := range hold.Release {
				want = append(want, fmt.Sprintf("%s %d %d", hold.Name, step, r.Revision))
			}
		}
		slices.Sort(want)
		got := column[string](s,
			`SELECT printf('%s %d %d', held_by, step, revision) FROM why_deleted WHERE key = ? ORDER BY 1`, last.Key)
		unchanged := column[int64](s, `SELECT max(id) FROM kv WHERE key = ?`, last.Key)[0] == last.ID
		if unchanged && !slices.Equal(got, want) {
			s.t.Errorf("why_deleted has %q for %s, want %q", got, last.Key, want)
		}
	}
}

func TestRolloutReadsAsItHappens(t *testing.T) {
	s := serve(t, deterministic)
	s.createWorkload(appsAPI+"deployments", `"replicas":50,`+oneByOne+","+selected)
	s.as("ben", "PATCH", appsAPI+"deployments/w", `{"spec":{`+strings.ReplaceAll(newImage, "N", "7")+`}}`)
	text := s.rippleOf("ben")
	expectInOrder(t, text, `new ReplicaSet \S+ with 1 replica`, `Running, ready`, `1 of 1 ready`,
		`old ReplicaSet \S+ replicas 50 → 49`, `terminating`, `new ReplicaSet \S+ replicas 1 → 2  ← scale-down`,
		`48 more rounds: old ReplicaSet 49 → 1, new ReplicaSet 2 → 50`, `replicas 1 → 0`, `50 of 50 ready`)
	if lines := strings.Count(text, "\n"); lines > 25 {
		t.Errorf("%d lines do not fit on a slide:\n%s", lines, text)
	}
}

func TestWhyFollowsANodeFailure(t *testing.T) {
	s := serve(t, deterministic)
	s.createWorkload(appsAPI+"deployments", `"replicas":3,`+selected)
	s.createWorkload(coreAPI+"services", `"selector":{"app":"w"},"ports":[{"port":80}]`)
	s.failNode("node-2")
	pod := func(version int) string {
		return column[string](s, `SELECT key FROM kv WHERE key GLOB '*/pods/*' AND version = ? ORDER BY -id`, version)[0]
	}
	expectInOrder(t, s.why(pod(1)),
		`^  pods.* created .*\n← pods.* terminating .* by taint-eviction.*\n← nodes/node-2 .* taints \+ .*unreachable.*\n`+
			`← nodes/node-2 .* NotReady\n← nodes/node-2 .* by saboteur .*\n$`)
	expectInOrder(t, s.why(pod(0)), `Deletion requested:`, `by saboteur`, `Held by its grace period`, `by mechanic`)
	expectInOrder(t, s.rippleOf("saboteur"), `NotReady`, `not ready`, `2 addresses`, `evicted`, `3 addresses`)
}

func TestRippleShowsThatAServiceDroppedAPod(t *testing.T) {
	s := serve(t, deterministic)
	s.createWorkload(appsAPI+"deployments", `"replicas":3,`+selected)
	s.createWorkload(coreAPI+"services", `"selector":{"app":"w"},"ports":[{"port":80}]`)
	for method, body := range map[string]string{"PATCH": `{"metadata":{"labels":{"app":null}}}`, "DELETE": `{}`} {
		pod := column[string](s, `SELECT name FROM live JOIN kv USING (id)
			WHERE resource = 'pods' AND value ->> '$.metadata.labels.app' = 'w'`)[0]
		s.as("ben", method, coreAPI+"pods/"+pod, body)
		expectInOrder(t, s.rippleOf("ben"), `endpointslice-controller +2 addresses`, `Running, ready`, `3 addresses`)
		direct := column[string](s, `SELECT agent FROM request WHERE agent GLOB 'endpoint*' AND NOT cause_inferred
			AND cause_revision = (SELECT max(revision) FROM request WHERE user = 'ben')`)
		if len(direct) != 2 {
			t.Errorf("the %s request is the cause of writes by %q, want both controllers of endpoints", method, direct)
		}
	}
}

func TestRetryFollowsTheFailure(t *testing.T) {
	s := serve(t, deterministic)
	s.createWorkload(batchAPI+"jobs", failingJob)
	s.advance(5 * time.Minute)
	expectInOrder(t, s.rippleOf("ann"),
		`Error \(container exited\)\n +12 s +●───╯ +job-controller +Pod`, `2 more rounds: 2 Pods created`,
		`Error \(container exited\)\n.*Job failed`)
}

// deleteClaimInUse has alice delete a claim that has two finalizers. carol removes one, and bob's command the other.
func (s *served) deleteClaimInUse(whileHeld func()) {
	const claim = coreAPI + "persistentvolumeclaims"
	s.as("ann", "POST", claim, `{"metadata":{"name":"data","finalizers":["example.com/backup"]},
		"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}}}}`)
	s.createWorkload(coreAPI+"pods",
		`"containers":[{"name":"c","image":"nginx"}],"volumes":[{"name":"v","persistentVolumeClaim":{"claimName":"data"}}]`)
	s.as("alice", "DELETE", claim+"/data", `{}`)
	s.as("carol", "PATCH", claim+"/data", `{"metadata":{"finalizers":["kubernetes.io/pvc-protection"]}}`)
	whileHeld()
	s.as("bob", "DELETE", coreAPI+"pods/w", `{}`)
}

const claimKey = "/registry/persistentvolumeclaims/default/data"

// The controllers are the reference: an object is gone as soon as the last user that why names is.
func TestWhyNamesWhatUsesAClaimOrVolume(t *testing.T) {
	s := serve(t, deterministic)
	const spec = `"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}}}`
	const data = `"volumes":[{"name":"v","persistentVolumeClaim":{"claimName":"data"}}]`
	s.as("ann", "POST", coreAPI+"persistentvolumeclaims", `{"metadata":{"name":"data"},`+spec+`}`)
	for _, pod := range [][2]string{
		{"a-unscheduled", data + `,"nodeSelector":{"disk":"none"}`},
		{"b", data},
		{"c", data},
		{"d", `"volumes":[{"name":"v","ephemeral":{"volumeClaimTemplate":{` + spec + `}}}]`},
	} {
		s.as("ann", "POST", coreAPI+"pods",
			`{"metadata":{"name":"`+pod[0]+`"},"spec":{"containers":[{"name":"c","image":"nginx"}],`+pod[1]+`}}`)
	}
	volume := column[string](s, `SELECT volume FROM persistentvolumeclaims WHERE name = 'data'`)[0]
	s.as("ann", "DELETE", "/api/v1/persistentvolumes/"+volume, `{}`)
	expectInOrder(t, s.why("/registry/persistentvolumes/"+volume), `pv-protection, because the claim default/data uses it`)
	s.as("ann", "DELETE", coreAPI+"persistentvolumeclaims/d-v", `{}`)
	expectInOrder(t, s.why("/registry/persistentvolumeclaims/default/d-v"), `because pod/d uses it`)
	s.as("ann", "DELETE", coreAPI+"persistentvolumeclaims/data", `{}`)
	expectInOrder(t, s.why(claimKey), `because pod/b and 1 other pod use it`)
	s.as("ann", "DELETE", coreAPI+"pods/b", `{}`)
	expectInOrder(t, s.why(claimKey), `because pod/c uses it`)
	s.as("ann", "DELETE", coreAPI+"pods/c", `{}`)
	expectInOrder(t, s.why(claimKey), `pvc-protection, until:\n.*data +deleted`)
}

func TestDeletionNamesRequestHoldAndRelease(t *testing.T) {
	s := serve(t, deterministic)
	s.deleteClaimInUse(func() {
		expectInOrder(t, s.why(claimKey), `created .* by ann`, `Deletion requested:\n.* by alice`,
			`Still held by the finalizer kubernetes.io/pvc-protection, because pod/w uses it\.`)
		s.checkDeletionView()
	})
	expectInOrder(t, s.why(claimKey), `^Deletion requested:\n.* by alice`,
		`example.com/backup, until:\n.* by carol`, `pvc-protection, until:`, `pods/default/w +terminating .* by bob`)
	volume := column[string](s, `SELECT key FROM kv WHERE key GLOB '*/persistentvolumes/*'`)[0]
	expectInOrder(t, s.why(volume), `data +deleted .*\n +requested by alice`)
	expectInOrder(t, s.rippleOf("alice"), `held by example.com/backup, kubernetes.io/pvc-protection`)
	expectInOrder(t, s.rippleOf("bob"), `Pod w deleted\n.*data deleted, as alice requested earlier`)

	s.as("ann", "POST", "/api/v1/namespaces", `{"metadata":{"name":"shop"}}`)
	s.as("dana", "DELETE", "/api/v1/namespaces/shop", `{}`)
	s.advance(time.Minute)
	expectInOrder(t, s.why("/registry/namespaces/shop"), `by dana`, `finalizer kubernetes, until:\n.*namespace-controller`)
	s.checkDeletionView()
}

func TestCauseTabExplainsADeletion(t *testing.T) {
	s := serve(t, deterministic)
	s.deleteClaimInUse(func() {})
	id := column[int64](s, `SELECT max(id) FROM kv WHERE key = ?`, claimKey)[0]
	b := open(t, fmt.Sprintf("%s/?key=%s#row=%d", s.url, s.links[len(s.links)-1], id))
	b.do(chromedp.EmulateViewport(1280, 720))
	b.until(`!!$('#row ol') && drawn.width === $('#lanes').clientWidth && !document.getAnimations().length`)
	expectInOrder(t, b.ask(`$('#row').textContent`), `Deletion requested:marked as terminating by alice`,
		`changed by carol with kubectl patch: finalizers − example.com/backup`, `because bob`)
	if wrong := b.ask(drawnWell); wrong != "" { // the storage controllers have the longest names
		t.Error(wrong)
	}
	b.do(chromedp.EmulateViewport(341, 640)) // the pane of a student's page
	b.until(`drawn.narrow && drawn.width === $('#lanes').clientWidth && !document.getAnimations().length`)
	if wrong := b.ask(drawnWell); wrong != "" {
		t.Error(wrong)
	}
	b.until(`[...document.querySelectorAll('#lanes .chip')]
		.every((e, i) => e.textContent.includes(drawn.ripple.lines[i].kind))`)
}
