package causes

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	_ "modernc.org/sqlite"
	"sigs.k8s.io/yaml"

	"kuberow/test/e2e"
)

type cluster struct {
	t      *testing.T
	dir    string
	server *e2e.Process
	db     *sqlx.DB
	client rest.Interface
}

func serve(t *testing.T) *cluster { return serveIn(t, t.TempDir()) }

func serveIn(t *testing.T, dir string) *cluster { return serveWith(t, dir, "--deterministic=7") }

func serveWith(t *testing.T, dir, mode string) *cluster {
	c := &cluster{t: t, dir: dir}
	c.server = e2e.Serve(t, exec.Command(e2e.Kuberow(t), "serve", "--data-dir", c.dir, mode,
		"--secure-port=0", "--page-port=-1", "--unsafe-no-fsync"))
	config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(c.dir, "kubeconfig"))
	e2e.Must(t, err)
	config.QPS = -1
	config.WarningHandler = rest.NoWarnings{}
	c.client = corev1.NewForConfigOrDie(config).RESTClient()
	c.db, err = sqlx.Open("sqlite", filepath.Join(c.dir, "cluster.db")+"?_pragma=busy_timeout(60000)")
	e2e.Must(t, err)
	t.Cleanup(func() { c.db.Close() })
	return c
}

func query[T any](c *cluster, sql string, arguments ...any) (rows []T) {
	c.t.Helper()
	e2e.Must(c.t, c.db.SelectContext(c.t.Context(), &rows, sql, arguments...))
	return rows
}

func (c *cluster) now() int64 { return query[int64](c, `SELECT now FROM clock`)[0] }

// advance does what kuberow clock does, on a connection that is already open.
func (c *cluster) advance(seconds int64) {
	id := query[int64](c, `INSERT INTO clock_step (seconds) VALUES (?) RETURNING id`, seconds)[0]
	isDone := func(context.Context) (bool, error) {
		return query[bool](c, `SELECT gone >= seconds FROM clock_step WHERE id = ?`, id)[0], nil
	}
	e2e.Must(c.t, wait.PollUntilContextTimeout(c.t.Context(), 20*time.Millisecond, 5*time.Minute, false, isDone))
}

var groups = map[string]string{
	"pods": "/api/v1", "configmaps": "/api/v1", "jobs": "/apis/batch/v1", "cronjobs": "/apis/batch/v1",
	"deployments": "/apis/apps/v1", "statefulsets": "/apis/apps/v1", "daemonsets": "/apis/apps/v1",
	"horizontalpodautoscalers": "/apis/autoscaling/v2", "serviceaccounts": "/api/v1",
}

// do sends a request in the notation of a workload, as the command with that name.
func (c *cluster) do(command, namespace, request string) {
	words := strings.Fields(request)
	resource, name, _ := strings.Cut(words[1], "/")
	if resource == "pods" && name != "" {
		names := query[string](c, `SELECT name FROM live WHERE resource = 'pods' AND namespace = ?
			ORDER BY create_request_id LIMIT 1 OFFSET ?`, namespace, name)
		name = append(names, "none")[0]
	}
	path := fmt.Sprintf("%s/namespaces/%s/%s/%s", groups[resource], namespace, resource, name)
	c.send(command, words[0], strings.TrimSuffix(path, "/"), strings.Join(words[2:], " "))
}

// send tolerates that an edit does not suit what earlier commands have left.
func (c *cluster) send(command, method, path, text string) {
	body, err := yaml.YAMLToJSON([]byte(text))
	e2e.Must(c.t, err)
	contentType := "application/json"
	if method == "PATCH" {
		contentType = "application/strategic-merge-patch+json"
	}
	err = c.client.Verb(method).AbsPath(path).Body(body).SetHeader("Content-Type", contentType).
		SetHeader("Kubectl-Command", command).Do(c.t.Context()).Error()
	if method == "POST" || !apierrors.IsNotFound(err) && !apierrors.IsInvalid(err) {
		e2e.Must(c.t, err)
	}
}

// run returns the revision before each step, and after the last. Every request takes a second, even if it is left out.
func (c *cluster) run(script []step, leaveOut bool) (revisions []int64) {
	noteRevision := func() { revisions = append(revisions, query[int64](c, `SELECT current_revision FROM store`)[0]) }
	created := map[string]bool{}
	for _, s := range script {
		if !created[s.namespace] {
			created[s.namespace] = true
			c.send("setup", "POST", "/api/v1/namespaces", "metadata: {name: "+s.namespace+"}")
		}
	}
	for i, s := range script {
		noteRevision()
		end := c.now() + 1 + int64(s.seconds)
		if !s.leftOut || !leaveOut {
			c.do(fmt.Sprint(i), s.namespace, s.request)
		} else if s.placebo != "" {
			c.do("placebo", s.namespace, s.placebo)
		}
		if left := end - c.now(); left > 0 {
			c.advance(left)
		}
	}
	noteRevision()
	return revisions
}

// An effect is a creation, deletion, scaling or restart by a controller.
type effect struct {
	Revision int64
	Action   string // such as "Pod created"
	Identity string // the action, its time and its object, without generated names
	Command  string // to which its causes lead
	Certain  bool   // none of those links is inferred
	Reason   string // of the last of those links that has one
}

const selectEffects = `
	WITH RECURSIVE chain (revision, command, certain, reason) AS (
		SELECT revision, command, 1, '' FROM request WHERE cause_revision = 0
		UNION ALL
		SELECT e.revision, chain.command, certain AND NOT e.cause_inferred,
			iif(e.session GLOB 'reason:*', substr(e.session, length('reason:') + 1), reason)
		FROM chain JOIN request AS e ON e.cause_revision = chain.revision AND e.cause_revision <> 0),
	written AS (
		SELECT chain.*, q.at, kv.value AS now, prev.value AS was, coalesce(kv.value, prev.value) AS object
		FROM chain JOIN request AS q USING (revision) JOIN kv ON kv.mod_revision = revision
			LEFT JOIN kv AS prev ON prev.id = kv.prev_id
		WHERE q.command = '' AND revision > ?2 AND revision <= ?3 AND kv.key GLOB '/registry/*/' || ?1 || '/*'
			AND kv.key NOT GLOB '/registry/events/*'),
	named AS (
		SELECT *, (object ->> 'kind') || CASE
			WHEN was IS NULL THEN ' created'
			WHEN was ->> '$.metadata.deletionTimestamp' IS NOT NULL THEN NULL
			WHEN now IS NULL OR now ->> '$.metadata.deletionTimestamp' IS NOT NULL THEN ' deleted'
			WHEN now ->> '$.spec.replicas' > was ->> '$.spec.replicas' THEN ' scaled up'
			WHEN now ->> '$.spec.replicas' < was ->> '$.spec.replicas' THEN ' scaled down'
			WHEN now ->> '$.status.containerStatuses[0].restartCount'
				> was ->> '$.status.containerStatuses[0].restartCount' THEN ' restarted' END AS action
		FROM written)
	SELECT revision, action, command, certain, reason,
		concat_ws(' ', time(at / 1e9, 'unixepoch'), action,
			iif(object ->> 'kind' = 'Pod', object ->> '$.metadata.generateName', object ->> '$.metadata.name'),
			object ->> '$.metadata.labels."apps.kubernetes.io/pod-index"', object ->> '$.spec.containers[0].image',
			was ->> '$.spec.replicas', now ->> '$.spec.replicas',
			'from', time(object ->> '$.metadata.creationTimestamp')) AS identity
	FROM named WHERE action IS NOT NULL ORDER BY revision`

// effects returns those in a namespace after one revision and up to another.
func (c *cluster) effects(namespace string, after, upTo int64) []effect {
	return query[effect](c, selectEffects, namespace, after, upTo)
}
