package ripple_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/ripple"
)

var person = sqlstore.Request{User: "admin", Agent: "kubectl/v1.37", Command: "kubectl apply", Verb: "create"}

// reaction is an outside controller's request. A new store's row IDs are one less than its revisions.
func reaction(agent, verb string, cause int64) sqlstore.Request {
	return sqlstore.Request{
		User: "admin", Agent: agent, Verb: verb, Cause: sqlstore.Cause{Revision: cause, ID: cause - 1, Inferred: true},
	}
}

func (w *written) ripple(origin int64) string {
	w.t.Helper()
	rows, err := ripple.Read(w.t.Context(), w.Reader(), origin)
	var text strings.Builder
	if err := errors.Join(err, ripple.Print(w.t.Context(), w.Reader(), ripple.Fold(rows), ripple.Options{}, &text)); err != nil {
		w.t.Fatal(err)
	}
	return text.String()
}

func TestHotLoopHasOneLine(t *testing.T) {
	w := newWritten(t)
	const site = "/registry/sites/default/shop"
	created := w.write(a{person, site, `{"kind":"Site"}`})
	w.write(a{reaction("siteop/v1", "create", created), "/registry/configmaps/default/page", `{"kind":"ConfigMap"}`})
	var loop []a
	for i := range 300 {
		loop = append(loop, a{reaction("siteop/v1", "update", created), site, fmt.Sprintf(`{"kind":"Site","status":{"checked":%d}}`, i)})
	}
	w.write(loop...)
	compare(t, w.ripple(created), `
One kubectl apply, 302 rows.
You wrote 1. One component wrote 301 more in 301 ms.

    0 ms  ●    you     Site shop
    1 ms  ├─●  siteop  ConfigMap page  (inferred)
  301 ms  ╰─●  siteop  Site shop checked 299 (300 updates)  (inferred)
               and 299 intermediate updates
`)
	chain, err := ripple.Why(t.Context(), w.Reader(), "/registry/configmaps/default/page")
	var why strings.Builder
	if err := errors.Join(err, ripple.PrintWhy(chain, 0, &why)); err != nil {
		t.Fatal(err)
	}
	if effect, cause, _ := strings.Cut(why.String(), "\n"); strings.Contains(effect, "inferred") || !strings.HasSuffix(cause, " (inferred)\n") {
		t.Errorf("why must mark the cause only:\n%s", &why)
	}
}

func TestFightHasFewLines(t *testing.T) {
	w := newWritten(t)
	created := w.write(a{person, "/registry/sites/default/shop", `{"kind":"Site"}`})
	for i, last := 0, created; i < 100; i++ {
		key := fmt.Sprint("/registry/configmaps/default/page-", i)
		last = w.write(a{reaction("creator/v1", "create", last), key, `{"kind":"ConfigMap"}`})
		last = w.write(a{reaction("deleter/v1", "delete", last), key, ""})
	}
	if text := w.ripple(created); strings.Count(text, "●") != 5 || !strings.Contains(text, "92 ConfigMaps deleted") {
		t.Errorf("want five lines and a summary that count every write:\n%s", text)
	}
}

func TestFollowDrawsALateReaction(t *testing.T) {
	w := newWritten(t)
	created := w.write(a{person, "/registry/sites/default/shop", `{"kind":"Site"}`})
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var sizes []int
	f := ripple.Follower{DB: w.Reader(), Pause: time.Millisecond}
	f.Settled = func(context.Context, int64) (bool, error) { return true, nil }
	f.Tell = func(rows []ripple.Row) error {
		if sizes = append(sizes, len(rows)); len(sizes) == 2 {
			stop()
		}
		w.write(a{reaction("siteop/v1", "update", created), rows[0].Key, `{"kind":"Site"}`})
		return nil
	}
	if err := f.Follow(ctx, created-1); err != nil || fmt.Sprint(sizes) != "[1 2]" {
		t.Errorf("drew ripples of %v rows, %v; want the late reaction too", sizes, err)
	}
}

func TestUpstreamComponentsHaveTheirUsualNames(t *testing.T) {
	const manager = "kube-controller-manager/v1.37.2 (linux/amd64) kubernetes/abc/"
	for want, row := range map[string]ripple.Row{
		"scheduler":             {Agent: "kube-scheduler/v1.37.2 (linux/amd64) kubernetes/abc/scheduler"},
		"deployment-controller": {Agent: manager + "deployment-controller"},
		"job-controller":        {Agent: manager + "system:servi", User: "system:serviceaccount:kube-system:job-controller"},
	} {
		if got := row.Writer(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestChangeIsNamedByWhatMatters(t *testing.T) {
	const probe = `"readinessProbe":{"failureThreshold":3,"httpGet":{"path":"/","port":80},"periodSeconds":10}`
	for _, c := range []struct{ was, now, want string }{
		{`"spec":{"containers":[{"name":"c"}]}`, `"spec":{"containers":[{"name":"c",` + probe + `}]}`, "readinessProbe added"},
		{`"spec":{"containers":[{"name":"c",` + probe + `}]}`, `"spec":{"containers":[{"name":"c"}]}`, "readinessProbe removed"},
		{
			`"spec":{"egress":[{"to":[{"podSelector":{}}]}]}`,
			`"spec":{"egress":[{"to":[{"podSelector":{}}]},
				{"ports":[{"port":53,"protocol":"UDP"},{"port":53,"protocol":"TCP"}],"to":[{"namespaceSelector":{}}]}]}`,
			"egress + ports.port 53",
		},
		{`"spec":{"args":["a"]}`, `"spec":{"args":["a","--fast"]}`, "args + --fast"},
		{`"spec":{"command":["sh","a\nb"]}`, `"spec":{"command":["sh","a\nc"]}`, "command[1] line 2: b → c"},
		{`"spec":{}`, `"spec":{"taints":[{"key":"gpu","effect":"NoSchedule"}]}`, "taints + gpu"},
		{`"spec":{}`, `"spec":{},"data":{"a":"1","b":"2"}`, "a 1, b 2"},
		{`"metadata":{"name":"a"}`, `"metadata":{"name":"a","labels":{"a.test/tier":"db"}}`, "labels + a.test/tier"},
		{
			`"status":{"conditions":[{"type":"Ready","status":"False","lastTransitionTime":"1"}]}`,
			`"status":{"conditions":[{"type":"Ready","status":"True","lastTransitionTime":"2"}]}`,
			"Ready False → True, Ready.lastTransitionTime 1 → 2",
		},
	} {
		w := newWritten(t)
		const key = "/registry/things/default/a"
		revision := w.write(a{person, key, `{` + c.was + `}`}, a{person, key, `{` + c.now + `}`})
		if got, err := ripple.What(t.Context(), w.Reader(), key, revision); err != nil || got != c.want {
			t.Errorf("got %q, %v; want %q", got, err, c.want)
		}
	}
}

func TestLineSaysWhenItsWritesAreFarApart(t *testing.T) {
	w := newWritten(t)
	created := w.write(a{person, "/registry/cronjobs/default/tick", `{"kind":"CronJob"}`})
	controller := sqlstore.Request{User: "system:c", Agent: "cronjob-controller", Cause: sqlstore.Cause{Revision: created}}
	w.write(a{controller, "/registry/jobs/default/1", `{"kind":"Job"}`})
	w.clock += int64(5 * time.Minute)
	w.write(a{controller, "/registry/jobs/default/2", `{"kind":"Job"}`})
	if text := w.ripple(created); !strings.Contains(text, "Job ×2 over 5m0s\n") {
		t.Error(text)
	}
}
