package server

import (
	"os"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The newest write has no effects, so a wait for it alone would return before the pods exist.
func TestSettleWaitsForEarlierWrites(t *testing.T) {
	c := mustStart(t, ScratchConfig(t.TempDir()))
	client := clientOf(t, c)
	replicas := int32(40)
	labels := map[string]string{"app": "web"}
	web := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Name: "web"}}
	web.Spec.Replicas = &replicas
	web.Spec.Selector = &metav1.LabelSelector{MatchLabels: labels}
	web.Spec.Template.Labels = labels
	web.Spec.Template.Spec.Containers = []corev1.Container{{Name: "web", Image: "nginx"}}
	_, err := client.AppsV1().Deployments("default").Create(t.Context(), web, metav1.CreateOptions{})
	must(t, err)
	unrelated := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "unrelated"}}
	_, err = client.CoreV1().ConfigMaps("default").Create(t.Context(), unrelated, metav1.CreateOptions{})
	must(t, err)

	settled, err := c.Settle(t.Context(), 0)
	must(t, err)
	var scheduled int32
	const query = `SELECT count(DISTINCT kv.key) FROM kv JOIN request ON request.id = request_id
		WHERE kv.key LIKE '/registry/pods/default/%' AND json_extract(value, '$.spec.nodeName') != '' AND revision <= ?`
	must(t, c.Database().GetContext(t.Context(), &scheduled, query, settled))
	if scheduled != replicas {
		t.Errorf("%d of %d pods were scheduled at revision %d", scheduled, replicas, settled)
	}
}

func TestAScratchClusterWithoutADirectoryLeavesNothing(t *testing.T) {
	c, err := Start(t.Context(), ScratchConfig(""))
	must(t, err)
	must(t, c.Stop())
	if _, err := os.Stat(c.DataDir()); !os.IsNotExist(err) {
		t.Errorf("%s is left: %v", c.DataDir(), err)
	}
}
