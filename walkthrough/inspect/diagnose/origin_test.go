package diagnose

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kuberow/internal/base/screen"
)

func TestOriginOfASelector(t *testing.T) {
	const gap = `INSERT INTO kv SELECT 99, 99, 0, '/kuberow/import/gaps/1', 99, 1, 0,
			'{"resource": "*", "from": "2026-01-10T11:00:00Z", "to": "2026-01-10T11:55:00Z", "lost": true}', NULL, 0, 0;
		INSERT INTO live VALUES ('/kuberow/import/gaps/1', 99, '', '', '', '', '', 0, 0)`
	for _, c := range []struct{ name, selectors, sql, want string }{
		{"edited later", "app:web app:wbe tier:a", "", "Since   revision 3,"},
		{"broken again", "app:web app:wbe app:web app:wbe tier:a", "", "Since   revision 5,"},
		{"never right", "app:wbe tier:a", "", "Since   revision 2,"},
		{"compacted", "app:web app:wbe tier:a tier:b",
			"DELETE FROM kv WHERE id IN (2, 3); UPDATE store SET compact_revision = 4", "history before revision 4"},
		{"compacted earlier", "app:web app:web app:wbe tier:a",
			"DELETE FROM kv WHERE id = 2; UPDATE store SET compact_revision = 3", "Since   revision 4,"},
		{"columns of a user", "app:web app:wbe",
			`ALTER TABLE kv ADD mine INT AS (length(key)); ALTER TABLE live ADD a INT;
			ALTER TABLE label ADD b INT; ALTER TABLE owner ADD c INT; ALTER TABLE field ADD d INT`,
			"Since   revision 3,"},
		{"gap", "app:web app:wbe", gap, "likely revision 3, 5 minutes ago, or in the recording's gap"},
	} {
		objects := `{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}}}`
		for label := range strings.FieldsSeq(c.selectors) {
			objects += fmt.Sprintf(
				"\n---\n{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {%s}}}",
				strings.Replace(label, ":", ": ", 1))
		}
		s := populate(t, 0, toJSON(t, objects)...)
		s.MustExec("SELECT 1; " + c.sql)
		got := s.run(Options{Key: "/registry/services/specs/default/web"}).Text(screen.Screen{})
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: want %q in:\n%s", c.name, c.want, got)
		}
	}
}

func TestDeniedComponentIsNotCalledStopped(t *testing.T) {
	s := populate(t, 0, toJSON(t,
		`{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, generation: 1}, spec: {replicas: 1}}`)...)
	for mode, want := range map[string]string{"Node": "component-denied", "AlwaysAllow": "not-reconciled"} {
		s.MustExec(`REPLACE INTO setting VALUES ('flags', ?)`, `{"flags": {"authorization-mode": ["`+mode+`"]}}`)
		if found := s.run(Options{}).Findings; len(found) != 1 || found[0].Rule != want {
			t.Errorf("%s: got %v, want %s", mode, found, want)
		}
	}
}

func TestChangesFollowNamesAndHideCredentials(t *testing.T) {
	v := &version{
		Before: []byte(`{"env": [{"name": "A", "value": "1"}, {"name": "DB_PASS", "value": "old"}]}`),
		After:  []byte(`{"env": [{"name": "B"}, {"name": "A", "value": "1"}, {"name": "DB_PASS", "value": "new"}]}`),
	}
	got := fmt.Sprint((&candidate{version: v, paths: []fieldPath{{"env"}}}).changes())
	if want := `[env[0] was set to {"name":"B"} env[2].value was changed]`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// A busy node reports a container as ready for some seconds after it has exited.
func TestOriginOfACrashThatWasReportedLate(t *testing.T) {
	const pod = `
apiVersion: v1
kind: Pod
metadata: {name: web}
spec: {nodeName: a, restartPolicy: Always, containers: [{name: main, image: busybox, command: [cat, /etc/web.conf]}]}
---
apiVersion: v1
kind: Pod
metadata: {name: web}
status:
  phase: Running
  conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-10T11:55:00Z"}]
  containerStatuses: [{name: main, ready: true, restartCount: 0, state: {running: {startedAt: "2026-01-10T11:55:00Z"}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: web}
status:
  conditions: [{type: Ready, status: "False", lastTransitionTime: "2026-01-10T11:59:00Z"}]
  containerStatuses:
  - name: main
    ready: false
    restartCount: 3
    state: {running: null, waiting: {reason: CrashLoopBackOff}}
    lastState: {terminated: {exitCode: 1, startedAt: "2026-01-10T11:59:00Z", finishedAt: "2026-01-10T11:59:00Z"}}`
	for ready, want := range map[time.Duration]string{
		0:                "pod/web was created",
		8 * time.Second:  "pod/web was created",
		90 * time.Second: "Since   unknown",
	} {
		t.Run("ready for "+ready.String(), func(t *testing.T) {
			s := populate(t, 0, toJSON(t, pod)...)
			s.MustExec("UPDATE request SET at = at + ? WHERE id = 3", ready.Nanoseconds())
			if got := s.run(Options{}).Text(screen.Screen{}); !strings.Contains(got, want) {
				t.Errorf("want %q in:\n%s", want, got)
			}
		})
	}
}
