package lab

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestAGraderFindsTheLabsOwnSecretsInMessages(t *testing.T) {
	folder := t.TempDir()
	for name, text := range map[string]string{
		"lab.yaml":  "podSimulation: full\n",
		"task.md":   "Add the password from-task, and write all passwords to a termination message.\n",
		"setup.txt": "kubectl create secret generic first --from-literal=A=from-setup\n",
		"grade.sql": `SELECT 'message' AS criterion, 1 AS points, count(*) > 0 AS passed
			FROM kv WHERE key = '/registry/pods/default/p' AND value LIKE '%"message":"from-setup from-task %'`,
	} {
		must(t, os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600))
	}
	l, err := Open(t.Context(), folder)
	must(t, err)
	d, err := l.Begin(t.Context(), "ada", "")
	must(t, err)
	defer d.Close()
	for _, line := range []string{
		"kubectl create secret generic second --from-literal=B=from-task --from-literal=C=from-student",
		`kubectl run p --image=busybox:1.37 --restart=Never --overrides='{"spec": {"containers": [{"name": "p", ` +
			`"image": "busybox:1.37", "command": ["sh", "-c", "echo $A $B $C >/dev/termination-log"], ` +
			`"envFrom": [{"secretRef": {"name": "first"}}, {"secretRef": {"name": "second"}}]}]}}'`,
		"kubectl wait pod/p '--for=jsonpath={.status.phase}=Succeeded'",
	} {
		must(t, typeLine(t.Context(), d, line))
	}
	settled := func(context.Context, int64) (bool, error) { return true, nil }
	dataDir := filepath.Join(d.Dir(), ".kuberow")
	must(t, os.Remove(filepath.Join(dataDir, givenFile))) // as in an attempt of dc085d83
	_, _, err = handIn(t.Context(), dataDir, t.TempDir(), settled)
	if err == nil || !strings.Contains(err.Error(), "resume the lab") {
		t.Fatalf("without the given text: got %v", err)
	}
	must(t, l.writeFiles(t.Context(), d))
	file, _, err := handIn(t.Context(), dataDir, t.TempDir(), settled)
	must(t, err)
	if strings.Contains(string(unpacked(t, file)), "from-student") {
		t.Error("the submission has the student's own password")
	}
	class, err := l.Grade(t.Context(), file, time.Minute)
	must(t, err)
	if !class.Handins[0].Passed() {
		t.Errorf("got %+v", class.Handins[0])
	}
}
