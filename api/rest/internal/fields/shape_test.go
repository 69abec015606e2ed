package fields

import (
	"encoding/json"
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// TestShape: another name or value is the same shape, another field, key or element is not.
func TestShape(t *testing.T) {
	of := func(text string) string {
		var p corev1.Pod
		if err := json.Unmarshal([]byte(text), &p); err != nil {
			t.Fatal(err)
		}
		return string(appendShape(nil, reflect.ValueOf(&p), false))
	}
	one := of(`{"metadata":{"name":"a","labels":{"x":"1"}},"spec":{"nodeName":"n","containers":[{"name":"c","ports":[{"containerPort":80}]}]}}`)
	if two := of(`{"metadata":{"name":"b","labels":{"x":"2"}},"spec":{"nodeName":"m","containers":[{"name":"c","ports":[{"containerPort":80}]}]}}`); one != two {
		t.Error("other values give another shape")
	}
	for _, other := range []string{
		`{"metadata":{"name":"a","labels":{"y":"1"}},"spec":{"nodeName":"n","containers":[{"name":"c","ports":[{"containerPort":80}]}]}}`,
		`{"metadata":{"name":"a","labels":{"x":"1"}},"spec":{"nodeName":"n","containers":[{"name":"d","ports":[{"containerPort":80}]}]}}`,
		`{"metadata":{"name":"a","labels":{"x":"1"}},"spec":{"nodeName":"n","containers":[{"name":"c","ports":[{"containerPort":81}]}]}}`,
		`{"metadata":{"name":"a","labels":{"x":"1"}},"spec":{"containers":[{"name":"c","ports":[{"containerPort":80}]}]}}`,
		`{"metadata":{"name":"a","labels":{"x":"1"}},"spec":{"nodeName":"n","hostNetwork":true,"containers":[{"name":"c","ports":[{"containerPort":80}]}]}}`,
	} {
		if of(other) == one {
			t.Errorf("the same shape as %s", other)
		}
	}
}
