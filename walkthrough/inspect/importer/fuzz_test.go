package importer

import (
	"bytes"
	"encoding/json"
	"io"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/importer/internal/seeds"
)

// FuzzValue takes a stored value through decoding, repair and conversion. No Secret's value may survive that.
func FuzzValue(f *testing.F) {
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "s"}, Data: map[string][]byte{"p": []byte("swordfish")}}
	seeds.Add(f, inProtobuf(f, "v1", "Secret", secret),
		`{"apiVersion":"v1","kind":"Secret","metadata":{"name":"s","creationTimestamp":"null"},
			"data":{"p":"c3dvcmRmaXNo"}}`,
		`{"apiVersion":"extensions/v1beta1","kind":"Ingress","metadata":{"name":"i"},
			"spec":{"backend":{"servicePort":80},
			"rules":[{"http":{"paths":[{"backend":{"serviceName":"a","servicePort":"http"}}]}}]}}`,
		`{"apiVersion":"autoscaling/v2beta1","kind":"HorizontalPodAutoscaler","metadata":{"name":"h"},
			"spec":{"metrics":[{"pods":{"metricName":"m","targetAverageValue":"1"}}]},
			"status":{"lastScaleTime":"null"}}`,
		`{"apiVersion":"apiextensions.k8s.io/v1beta1","kind":"CustomResourceDefinition","metadata":{"name":"pies.a.io"},
			"spec":{"group":"a.io","version":"v1","names":{"plural":"pies","kind":"Pie"}}}`,
	)
	f.Fuzz(func(t *testing.T, value []byte) {
		r := &fileReader{Copy: newCopy(Options{Log: io.Discard})}
		raw, ok := r.decodeValue("key", bytes.Clone(value))
		if !ok {
			return
		}
		o := r.accept("in", raw)
		if o == nil {
			return
		}
		if !json.Valid(o.json) {
			t.Fatalf("accepted invalid JSON: %q", o.json)
		}
		if text := r.repaired(o.gvk, o.json); text != nil && r.repaired(o.gvk, text) != nil {
			t.Errorf("a repaired object needs another repair: %s", text)
		}
		if o.gvk.GroupKind() != secretKind {
			return
		}
		for key, content := range mapAt(decodeMap(o.json), "data") {
			if content != "" {
				t.Errorf("the key %s has kept its value", key)
			}
		}
	})
}

// FuzzManagedFields checks that no set of fields is blamed when nothing has changed.
func FuzzManagedFields(f *testing.F) {
	const value = `{"spec":{"ports":[{"port":80,"name":"a"}],"finalizers":["x"],"selector":{"a":"b"}}}`
	seeds.Add(f, `[{"manager":"m","time":"2020-01-01T00:00:00Z","fieldsV1":{"f:spec":{"f:selector":{},
		"f:ports":{".":{},"k:{\"port\":80}":{".":{},"f:name":{}}},"f:finalizers":{"v:\"x\"":{}}}}}]`)
	f.Fuzz(func(t *testing.T, managers []byte) {
		var entries []metav1.ManagedFieldsEntry
		if json.Unmarshal(managers, &entries) != nil {
			return
		}
		old := sqlstore.KV{Value: []byte(value), ManagedFields: managers}
		if author := updater(entries, old, old.Value); author != unknownManager {
			t.Errorf("blamed %q", author)
		}
	})
}
