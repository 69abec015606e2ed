package runner

import (
	"fmt"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	rbacclient "k8s.io/client-go/kubernetes/typed/rbac/v1"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/walkthrough/classroom/play"
)

// grant binds a ClusterRole in a namespace, or everywhere.
type grant struct{ kind, subject, role, namespace string }

func (g grant) apply(t *testing.T, client *rbacclient.RbacV1Client, name string) (undo func() error) {
	t.Helper()
	ctx := t.Context()
	meta := metav1.ObjectMeta{Name: name}
	subjects := []rbacv1.Subject{{Kind: g.kind, Name: g.subject}}
	if namespace, account, ok := strings.Cut(g.subject, "/"); ok {
		subjects = []rbacv1.Subject{{Kind: g.kind, Namespace: namespace, Name: account}}
	}
	role := rbacv1.RoleRef{Kind: "ClusterRole", Name: g.role}
	var err error
	remove := client.ClusterRoleBindings().Delete
	if g.namespace == "" {
		binding := &rbacv1.ClusterRoleBinding{ObjectMeta: meta, Subjects: subjects, RoleRef: role}
		_, err = client.ClusterRoleBindings().Create(ctx, binding, metav1.CreateOptions{})
	} else {
		binding := &rbacv1.RoleBinding{ObjectMeta: meta, Subjects: subjects, RoleRef: role}
		_, err = client.RoleBindings(g.namespace).Create(ctx, binding, metav1.CreateOptions{})
		remove = client.RoleBindings(g.namespace).Delete
	}
	if err != nil {
		t.Fatal(err)
	}
	return func() error { return remove(ctx, name, metav1.DeleteOptions{}) }
}

func TestExamRejectsRightsThatCanForgeAResult(t *testing.T) {
	d, err := play.Open(t.Context(), play.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	config, err := clientcmd.BuildConfigFromFlags("", d.Cluster().Kubeconfig())
	if err != nil {
		t.Fatal(err)
	}
	config.QPS = -1
	client := rbacclient.NewForConfigOrDie(config)

	const accepted = "<nil>"
	edit := grant{"User", "student", "edit", "default"}
	remoteAdmin := grant{"ServiceAccount", "kube-public/robot", "cluster-admin", ""}
	for _, c := range []struct {
		grants []grant
		want   string
	}{
		{nil, "no permissions"},
		{[]grant{{"User", "student", "misspelled", "default"}}, "no permissions"},
		{[]grant{edit}, accepted},
		{[]grant{{"User", "student", "admin", "default"}, {"User", "student", "view", ""}}, accepted},
		{[]grant{{"User", "student", "cluster-admin", "default"}}, `RoleBinding grant-0 grants them the verb "*"`},
		{[]grant{{"User", "student", "system:node", "default"}}, "/status"},
		{[]grant{{"User", "student", "edit", ""}}, "system:serviceaccount:kube-system:"},
		{[]grant{{"User", "student", "edit", "kube-system"}}, "system:serviceaccount:kube-system:"},
		{[]grant{edit, {"Group", "system:authenticated", "cluster-admin", ""}}, "grants system:authenticated"},
		{[]grant{edit, {"Group", "system:serviceaccounts:default", "cluster-admin", ""}}, "grant-1"},
		{[]grant{edit, remoteAdmin}, accepted},
		{[]grant{edit, remoteAdmin, {"ServiceAccount", "default/ci", "edit", "kube-public"}}, "kube-public:robot"},
	} {
		var undo []func() error
		for i, g := range c.grants {
			undo = append(undo, g.apply(t, client, fmt.Sprint("grant-", i)))
		}
		if got := fmt.Sprint(checkExamRights(t.Context(), d.Database())); !strings.Contains(got, c.want) {
			t.Errorf("%v: got %s, want %s", c.grants, got, c.want)
		}
		for _, remove := range undo {
			if err := remove(); err != nil {
				t.Fatal(err)
			}
		}
	}
}
