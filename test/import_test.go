package test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

func TestImportInfersTheCausesOfDeletions(t *testing.T) {
	needBinary(t)
	const prefix = "/registry/configmaps/default/"
	r := newReader(t)
	r.env = append(r.env, "KUBECONFIG="+filepath.Join(r.dataDir(), "kubeconfig"))
	r.serve("--nodes=0", "--container-runtime=simulated", "--unsafe-no-fsync")
	// Objects of one kind arrive on one watch, and so in order.
	r.mustRun(`
		for name in parent child grandchild; do
			uid=$(printf '%s\n' 'apiVersion: v1' 'kind: ConfigMap' "metadata: {name: $name, ownerReferences: [$owner]}" |
				kuberow kubectl create -f - -o 'jsonpath={.metadata.uid}')
			owner="{apiVersion: v1, kind: ConfigMap, name: $name, uid: '$uid'}"
		done`)
	cmd := exec.Command(e2e.Kuberow(t), "import", "--follow", "--data-dir=copy", "--kubeconfig=.kuberow/kubeconfig")
	cmd.Dir = r.dir
	cmd.Env = r.env
	follower, err := e2e.Start(cmd)
	e2e.Must(t, err)
	t.Cleanup(follower.Kill)
	await := func(query string, rows int) (output string) {
		e2e.Must(t, e2e.Retry(patience, func() error {
			output, _ = r.run(`kuberow sql --data-dir copy -o csv "$1"`, query)
			if strings.Count(output, prefix) < rows {
				return fmt.Errorf("%s\nreturned %s\nafter %s", query, output, follower.Output())
			}
			return nil
		}))
		return strings.ReplaceAll(output, prefix, "")
	}
	await(`SELECT key FROM live WHERE name IN ('parent', 'child', 'grandchild')`, 3)
	r.mustRun("kuberow kubectl delete configmap parent")
	await(`SELECT key FROM kv WHERE version = 0`, 3)

	got := await(`SELECT kv.key, cause.key AS cause FROM kv JOIN request ON request.id = kv.request_id
		JOIN kv AS cause ON cause.mod_revision = request.cause_revision AND cause.version = 0
		WHERE kv.version = 0 ORDER BY kv.key`, 0)
	if want := "key,cause\nchild,parent\ngrandchild,child\n"; got != want {
		t.Errorf("the deletions that follow from another are:\n%swant:\n%s", got, want)
	}
}
