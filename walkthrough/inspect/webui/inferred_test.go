package webui_test

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestInferredCauseIsMarked(t *testing.T) {
	s := serve(t)
	owner, err := s.kubectl("kubectl apply").CoreV1().ConfigMaps("default").Create(t.Context(),
		&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "site"}}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	operator := s.client.CoreV1().ConfigMaps("default")
	if _, err := operator.List(t.Context(), metav1.ListOptions{}); err != nil {
		t.Fatal(err)
	}
	meta := metav1.ObjectMeta{Name: "page", OwnerReferences: []metav1.OwnerReference{
		{APIVersion: "v1", Kind: "ConfigMap", Name: owner.Name, UID: owner.UID},
	}}
	if _, err := operator.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: meta}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	var id int64
	if err := s.running.Database().Get(&id, `SELECT id FROM live WHERE name = 'page'`); err != nil {
		t.Fatal(err)
	}
	b := open(t, s.url+"/?key="+s.links[len(s.links)-1])
	b.until(`!playing && [...document.querySelectorAll('#lanes .link.inferred:not(.future)')]
		.some(link => getComputedStyle(link).strokeDasharray === '1px, 5px')`)
	b.do(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`go({ row: %d })`, id)))
	b.until(`document.querySelector('#row').textContent.includes('configmaps/default/site (inferred)')`)
}
