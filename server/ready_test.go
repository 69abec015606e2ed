package server

import (
	"context"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/server/datadir"
)

// queryView returns the error of a query that needs the SQL views.
func queryView(dir string) error {
	db, err := datadir.OpenToRead(dir)
	if err != nil {
		return err
	}
	defer db.Close()
	var pods int
	return db.Get(&pods, "SELECT count(*) FROM pods")
}

// A script can query the database as soon as the kubeconfig appears or /readyz succeeds.
func TestViewsExistOnceClientsAreAnswered(t *testing.T) {
	for name, seed := range map[string]string{"live": "", "deterministic": "1"} {
		t.Run(name, func(t *testing.T) {
			config := testConfig(t.TempDir())
			config.Deterministic = seed
			queried := make(chan error, 1)
			config.Usable = func(*Cluster) { queried <- queryView(config.DataDir) }
			mustStart(t, config)
			if len(queried) == 0 {
				t.Fatal("Usable was not called")
			}
			must(t, <-queried)
		})
	}
}

func awaitReadyz(t *testing.T, c *Cluster, timeout time.Duration) {
	t.Helper()
	client := clientOf(t, c).RESTClient()
	must(t, wait.PollUntilContextTimeout(t.Context(), time.Millisecond, timeout, true,
		func(ctx context.Context) (bool, error) {
			return client.Get().AbsPath("/readyz").Do(ctx).Error() == nil, nil
		}))
}

func TestReadyzWaitsForNodesAndServiceAccount(t *testing.T) {
	for flags, nodes := range map[string]int{
		simulatedPods + "--nodes=100": 100, simulatedPods + "--system-pods": 4, "--container-runtime=none": 0,
	} {
		c := startWith(t, t.TempDir(), flags+" --controllers=*")
		awaitReadyz(t, c, time.Minute)
		var got struct{ Nodes, Accounts int }
		must(t, c.Database().GetContext(t.Context(), &got, `SELECT
			count(*) FILTER (WHERE live.resource = 'nodes' AND value NOT LIKE '%node.kubernetes.io/not-ready%') AS nodes,
			count(*) FILTER (WHERE live.key = '/registry/serviceaccounts/default/default') AS accounts
			FROM live JOIN kv USING (id)`))
		if got.Nodes != nodes || got.Accounts != 1 {
			t.Errorf("with %s, /readyz succeeded with %+v", flags, got)
		}
		if nodes > 0 {
			must(t, clientOf(t, c).CoreV1().Nodes().Delete(t.Context(), "node-1", metav1.DeleteOptions{}))
			must(t, clientOf(t, c).RESTClient().Get().AbsPath("/readyz").Do(t.Context()).Error())
		}
		must(t, c.Stop())
	}
}

func TestReadyzDoesNotWaitForDisabledControllers(t *testing.T) {
	for _, flags := range []string{
		simulatedPods + "--controllers=-*", simulatedPods + "--controllers=*,-serviceaccount",
		simulatedPods + "--controllers=*,-node-fleet", "--container-runtime=none --controllers=-*",
	} {
		c := startWith(t, t.TempDir(), flags)
		awaitReadyz(t, c, readyTimeout-time.Second)
		must(t, c.Stop())
	}
}
