package server

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/api/traffic"
	"kuberow/sqlstore"
)

// monitored is a cluster that records requests and injects faults.
type monitored struct {
	*Cluster
	t     *testing.T
	admin *kubernetes.Clientset
	maps  typedcorev1.ConfigMapInterface
}

func startMonitored(t *testing.T) *monitored {
	config := testConfig(t.TempDir())
	config.RecordRequests = true
	config.FaultInjection = true
	m := &monitored{Cluster: mustStart(t, config), t: t}
	m.admin = m.as("")
	m.maps = m.admin.CoreV1().ConfigMaps("default")
	return m
}

func (m *monitored) as(user string) *kubernetes.Clientset {
	config, err := clientcmd.BuildConfigFromFlags("", m.Kubeconfig())
	must(m.t, err)
	config.QPS = -1
	config.UserAgent = "test/1"
	config.Impersonate = rest.ImpersonationConfig{UserName: user}
	return kubernetes.NewForConfigOrDie(config)
}

func (m *monitored) create(name string) (*corev1.ConfigMap, error) {
	object := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name}}
	return m.maps.Create(m.t.Context(), object, metav1.CreateOptions{})
}

func (m *monitored) exec(statement string) {
	m.t.Helper()
	must(m.t, m.Store().Write(m.t.Context(), func(db sqlstore.Execer) error {
		_, err := db.ExecContext(m.t.Context(), statement)
		return err
	}))
}

func (m *monitored) rules(method, path, body string) error {
	return m.admin.RESTClient().Verb(method).AbsPath(path).Body([]byte(body)).Do(m.t.Context()).Error()
}

// want waits until a query of one column returns the given rows, because requests are recorded in batches.
func (m *monitored) want(query string, want ...string) {
	m.t.Helper()
	var got []string
	err := wait.PollUntilContextTimeout(m.t.Context(), 10*time.Millisecond, time.Minute, true,
		func(context.Context) (bool, error) {
			got = nil
			err := m.Database().Select(&got, query)
			return cmp.Equal(got, want), err
		})
	if err != nil {
		m.t.Fatalf("%s: %v\n%s", query, err, cmp.Diff(want, got))
	}
}

func TestEveryRequestIsRecorded(t *testing.T) {
	t.Parallel()
	m := startMonitored(t)
	ctx := t.Context()
	created, err := m.maps.Create(ctx, &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Name: "a"}, Data: map[string]string{"k": "private"},
	}, metav1.CreateOptions{})
	must(t, err)
	_, err = m.maps.Update(ctx, created, metav1.UpdateOptions{})
	must(t, err)
	open, err := m.maps.Watch(ctx, metav1.ListOptions{LabelSelector: "private"})
	must(t, err)
	defer open.Stop()
	_, _ = m.as("bob").CoreV1().Pods("default").Get(ctx, "p", metav1.GetOptions{})
	_, _ = m.maps.Get(ctx, strings.Repeat("x", 5000), metav1.GetOptions{})
	m.want(`SELECT concat_ws(' ', user, verb, resource, length(name), code, denied, revision > 0) FROM api_request
		WHERE code >= 0 ORDER BY user, verb`,
		"admin create configmaps 1 201 0 1", "admin get configmaps 256 404 0 0", "admin update configmaps 1 200 0 0",
		"admin watch configmaps 0 200 0 0", "bob get pods 1 403 1 0")
	m.want(`SELECT path FROM api_request WHERE path LIKE '%private%'`)
}

func TestOldRequestsAreDeletedButPermissionsKept(t *testing.T) {
	t.Parallel()
	m := startMonitored(t)
	m.exec(`WITH n (id) AS (VALUES (1), (2), (3), (4), (54999))
		INSERT INTO api_request SELECT id, 0, 'op', '[]', '', iif(id < 3, 'watch', 'get'), '', 'pods', '', '', '',
			200, 0, 0, '' FROM n`)
	_, err := m.create("a")
	must(t, err)
	m.want(`SELECT id FROM api_request`, "2", "54999", "55000")
}

func TestPermissionViewsAndSmallestRole(t *testing.T) {
	t.Parallel()
	m := startMonitored(t)
	ctx := t.Context()
	op := m.as("op")
	name := metav1.ObjectMeta{Name: "op"}
	_, _ = op.CoreV1().ConfigMaps("default").List(ctx, metav1.ListOptions{}) // denied only until the binding exists
	rules := []rbacv1.PolicyRule{{
		APIGroups: []string{""}, Resources: []string{"configmaps"}, Verbs: strings.Fields("list create patch delete"),
	}}
	_, err := m.admin.RbacV1().ClusterRoles().Create(ctx, &rbacv1.ClusterRole{ObjectMeta: name, Rules: rules},
		metav1.CreateOptions{})
	must(t, err)
	_, err = m.admin.RbacV1().ClusterRoleBindings().Create(ctx, &rbacv1.ClusterRoleBinding{
		ObjectMeta: name, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: "op"},
		Subjects: []rbacv1.Subject{{Kind: "User", Name: "op"}},
	}, metav1.CreateOptions{})
	must(t, err)
	for _, namespace := range []string{"default", ""} {
		_, err = op.CoreV1().ConfigMaps(namespace).List(ctx, metav1.ListOptions{})
		must(t, err)
	}
	_, err = op.CoreV1().ConfigMaps("default").Patch(ctx, "a", types.ApplyPatchType,
		[]byte(`{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}}`),
		metav1.PatchOptions{FieldManager: "op"})
	must(t, err)
	_, err = op.Discovery().ServerGroups()
	must(t, err)
	_, _ = op.AppsV1().Deployments("").Watch(ctx, metav1.ListOptions{})
	m.want(`SELECT verb || ' ' || resource FROM permissions_missing`, "watch deployments")
	m.want(`SELECT verb || ' ' || resource FROM permissions_unused WHERE user = 'op'`, "delete configmaps")

	role, err := traffic.SmallestRole(ctx, m.Database(), "op", "least", false)
	must(t, err)
	const want = `apiVersion: rbac.authorization.k8s.io/v1 kind: ClusterRole metadata: name: least rules:
		- apiGroups: - "" resources: - configmaps verbs: - list
		- apiGroups: - apps resources: - deployments verbs: - list - watch
		--- apiVersion: rbac.authorization.k8s.io/v1 kind: Role metadata: name: least namespace: default rules:
		- apiGroups: - "" resources: - configmaps verbs: - create - patch`
	if diff := cmp.Diff(strings.Fields(want), strings.Fields(role)); diff != "" {
		t.Errorf("%s\n%s", role, diff)
	}
	_, err = traffic.SmallestRole(ctx, m.Database(), "po", "least", false)
	if !strings.Contains(fmt.Sprint(err), `"op"`) {
		t.Errorf("the error for an unknown user does not list the known ones: %v", err)
	}
}

func TestHotLoopsAndFieldFights(t *testing.T) {
	t.Parallel()
	m := startMonitored(t)
	m.exec(`WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 120)
		INSERT INTO api_request SELECT NULL, i * iif(i % 2, 1e7, 1e9), 'op', '[]', '', 'update', '', 'pods', 'default',
			iif(i % 2, 'hot', 'slow'), '', 200, 0, 0, '' FROM n`)
	m.want(`SELECT concat_ws(' ', name, requests, changes) FROM hot_loops`, "hot 60 0")

	_, err := m.create("a")
	must(t, err)
	for i := range 6 {
		config, err := clientcmd.BuildConfigFromFlags("", m.Kubeconfig())
		must(t, err)
		config.UserAgent = fmt.Sprint("controller", i%2)
		_, err = kubernetes.NewForConfigOrDie(config).CoreV1().ConfigMaps("default").Patch(t.Context(), "a",
			types.MergePatchType, fmt.Appendf(nil, `{"data": {"owner": "%d", "count": "%d"}}`, i%2, i),
			metav1.PatchOptions{})
		must(t, err)
	}
	m.want(`SELECT concat_ws(' ', object, field, reversals, json_array_length(writers)) FROM field_fights`,
		"configmaps/default/a data.owner 4 2")
}

func TestRulesInjectFaults(t *testing.T) {
	t.Parallel()
	m := startMonitored(t)
	ctx := t.Context()
	for action, is := range map[string]func(error) bool{
		"fail": apierrors.IsInternalError, "conflict": apierrors.IsConflict, "lose": apierrors.IsTimeout,
	} {
		must(t, m.rules(http.MethodPost, "/faults",
			fmt.Sprintf(`{"user": "adm*", "verb": "create", "resource": "conf*", "nth": 2, "action": %q}`, action)))
		for i := 1; i <= 3; i++ {
			name := fmt.Sprint(action, i)
			if _, err := m.create(name); i == 2 && !is(err) || i != 2 && err != nil {
				t.Errorf("create %s: %v", name, err)
			}
			if _, err := m.maps.Get(ctx, name, metav1.GetOptions{}); (err == nil) != (i != 2 || action == "lose") {
				t.Errorf("get %s: %v", name, err)
			}
		}
		must(t, m.rules(http.MethodDelete, "/faults", ""))
	}
	m.exec(`INSERT INTO fault_rule (action, times, seconds) VALUES ('throttle', 2, 0)`)
	_, err := m.create("retried")
	must(t, err)
	m.want(`SELECT fault || ' ' || code FROM api_request WHERE fault <> '' ORDER BY 1`,
		"conflict 409", "fail 500", "lose 504", "throttle 429", "throttle 429")
}

func TestRulesDelayAndDropWatches(t *testing.T) {
	t.Parallel()
	m := startMonitored(t)
	for action, want := range map[string]watch.EventType{"delay": watch.Added, "drop": watch.Error} {
		open, err := m.maps.Watch(t.Context(), metav1.ListOptions{ResourceVersion: fmt.Sprint(m.Store().Revision())})
		must(t, err)
		m.exec(`INSERT INTO fault_rule (id, verb, action, nth, seconds) VALUES (7, 'watch', '` + action + `', 2, 3600)`)
		for _, name := range []string{"1", "2"} {
			_, err := m.create(action + name)
			must(t, err)
		}
		if first := <-open.ResultChan(); first.Type != watch.Added {
			t.Fatalf("%s: the first event is %v", action, first)
		}
		m.want(`SELECT matched FROM fault_rule`, "2")
		select {
		case early := <-open.ResultChan():
			t.Fatalf("%s: got %v while the rule holds the watch", action, early)
		default:
		}
		must(t, m.rules(http.MethodDelete, "/faults/7", ""))
		second := <-open.ResultChan()
		expired := apierrors.IsResourceExpired(apierrors.FromObject(second.Object))
		if second.Type != want || expired != (action == "drop") {
			t.Errorf("%s: the second event is %v", action, second)
		}
		open.Stop()
	}
}

func TestStaleRuleSparesConsistentReads(t *testing.T) {
	t.Parallel()
	m := startMonitored(t)
	ctx := t.Context()
	old, err := m.create("old")
	must(t, err)
	_, err = m.create("new")
	must(t, err)
	must(t, m.rules(http.MethodPost, "/faults", `{"action": "stale", "revision": `+old.ResourceVersion+`}`))
	streaming := metav1.ListOptions{SendInitialEvents: new(true), ResourceVersionMatch: "NotOlderThan"}
	if _, err := m.maps.Watch(ctx, streaming); !apierrors.IsBadRequest(err) {
		t.Errorf("a streaming list would bypass the rule: %v", err)
	}
	var got []int
	for _, version := range []string{"", "0", "0"} {
		list, err := m.maps.List(ctx, metav1.ListOptions{ResourceVersion: version})
		must(t, err)
		got = append(got, len(list.Items))
	}
	if want := []int{2, 1, 2}; !cmp.Equal(got, want) {
		t.Errorf("the lists have %v items, want %v", got, want)
	}
}

func TestRulesNeedTheFlagAnAdministratorAndValidInput(t *testing.T) {
	t.Parallel()
	m := startMonitored(t)
	for body, want := range map[string]string{
		`{"action": "explode"}`:                 `action "explode" is unknown`,
		`{"action": "fail", "nth": 0}`:          "nth counts from 1",
		`{"action": "drop", "verb": "get"}`:     "applies only to watches",
		`{"action": "fail", "kind": "Pod"}`:     `unknown field "kind"`,
		`{"action": "fail"} {"action": "fail"}`: "expected one rule",
	} {
		err := m.rules(http.MethodPost, "/faults", body)
		if !apierrors.IsBadRequest(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", body, err, want)
		}
	}
	m.admin = m.as("bob")
	if err := m.rules(http.MethodPost, "/faults", `{"action": "fail"}`); !apierrors.IsForbidden(err) {
		t.Errorf("an ordinary user added a rule: %v", err)
	}

	off := &monitored{Cluster: mustStart(t, testConfig(t.TempDir())), t: t}
	off.admin = off.as("")
	if err := off.rules(http.MethodPost, "/faults", `{}`); !strings.Contains(fmt.Sprint(err), "--fault-injection") {
		t.Errorf("without the flag: %v", err)
	}
	off.exec(`INSERT INTO fault_rule (action) VALUES ('fail')`)
	_, err := off.admin.CoreV1().Pods("").List(t.Context(), metav1.ListOptions{})
	must(t, err)
	off.want(`SELECT path FROM api_request`)
}
