package server

import (
	"testing"

	"kuberow/sqlstore"
)

func TestTheNetworkWorksBesideAnUnreadableObject(t *testing.T) {
	t.Parallel()
	config := testConfig(t.TempDir())
	config.Controllers = []string{"*"}
	c := mustStart(t, config)
	client := clientOf(t, c)
	awaitRow(t, c, `SELECT 1 FROM serviceaccounts WHERE namespace = 'default'`)
	damage := func(key string) {
		put := sqlstore.Op{Type: sqlstore.OpPut, Key: "/registry/" + key, Value: []byte("garbage")}
		_, err := Raft(c).Propose(t.Context(), &sqlstore.Command{Txn: &sqlstore.Txn{Then: []sqlstore.Op{put}}})
		must(t, err)
	}
	applyYAML(t, client, "services/web", "kind: Service\nspec: {selector: {app: web}, ports: [{port: 80}]}")
	damage("services/specs/kube-public/other")
	applyYAML(t, client, "pods/web",
		"kind: Pod\nmetadata: {labels: {app: web}}\nspec: {containers: [{name: c, image: nginx}]}")
	applyYAML(t, client, "pods/client", `kind: Pod
spec:
  restartPolicy: Never
  containers:
  - name: c
    image: busybox
    command:
    - sh
    - -c
    - until wget -qO- -T1 web; do sleep 1; done; touch /tmp/allowed; while wget -qO- -T1 web; do sleep 1; done
    readinessProbe: {exec: {command: [cat, /tmp/allowed]}, periodSeconds: 1}`)
	awaitRow(t, c, `SELECT 1 FROM pods WHERE name = 'client' AND ready = '1/1'`)

	damage("networkpolicies/default/unknown")
	awaitRow(t, c, `SELECT 1 FROM pods WHERE name = 'client' AND status = 'Completed'`)
}
