package wire_test

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clientscheme "k8s.io/client-go/kubernetes/scheme"

	"kuberow/api/wire"
	"kuberow/api/wire/wiretest"
)

// FuzzTranscode checks that the transcoder either declines a text or produces the bytes that decoding it and calling
// the generated Marshal would. Rows written through the etcd API can hold any JSON, not only the API server's own.
func FuzzTranscode(f *testing.F) {
	// An input is "apiVersion kind JSON" in one argument, so that nearly all mutations hit the JSON.
	for _, o := range wiretest.Every(f) {
		f.Add([]byte(o.GVK.GroupVersion().String() + " " + o.GVK.Kind + " " + string(o.JSON)))
	}
	for _, seed := range []string{
		`v1 Pod ` + podText,
		`v1 Pod {"spec":{"priority":-1,"containers":[{},null],"overhead":{"cpu":null,"memory":"1e3"}}}`,
		`v1 Pod {"metadata":{"creationTimestamp":"1969-12-31T23:59:59.5+01:00","deletionTimestamp":null}}`,
		`v1 Pod {"metadata":{"name":"a"},"metadata":{"namespace":"b"}}`,
		`v1 Pod {"spec":{"priority":1,"priority":null}}`,
		`v1 ConfigMap {"data":{"":"","a":"\u00e9\ud800\n"},"binaryData":{"a":"","b":"YQ=="}}`,
		`v1 ConfigMap {"data":{"b":"1","a":"2"}}`,
		"v1 ConfigMap {\"data\":{\"a\":\"\xff\"}}",
		`v1 Service {"spec":{"ports":[{"targetPort":"http"},{"targetPort":80}]}}`,
		`apps/v1 ControllerRevision {"data":{"a":[1, 2]},"revision":9223372036854775807}`,
		`apps/v1 ControllerRevision {"data": 1 ,"revision":1}`,
		`apps/v1 ControllerRevision {"data": null}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, input []byte) {
		parts := bytes.SplitN(input, []byte(" "), 3)
		if len(parts) < 3 {
			return
		}
		gvk := schema.FromAPIVersionAndKind(string(parts[0]), string(parts[1]))
		if obj := compareTranscoded(t, gvk, parts[2]); obj != nil {
			if stored, err := json.Marshal(obj); err == nil {
				compareTranscoded(t, gvk, stored)
			}
		}
	})
}

// compareTranscoded returns the decoded object, or nil if text is not an object of the kind.
func compareTranscoded(t *testing.T, gvk schema.GroupVersionKind, text []byte) runtime.Object {
	t.Helper()
	obj, err := clientscheme.Scheme.New(gvk)
	if err != nil || wire.CheckNumbers(text, wire.JSON, obj) != nil { // a huge exponent takes minutes to parse
		return nil
	}
	const prefix = "earlier items"
	got, declined := wire.Transcode([]byte(prefix), text, reflect.TypeOf(obj).Elem())
	generated, ok := obj.(interface{ Marshal() ([]byte, error) })
	if !ok || wire.DecodeStored(text, obj) != nil {
		return nil
	}
	want, err := generated.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	if want = append([]byte(prefix), want...); declined == nil && !bytes.Equal(got, want) {
		at := differ(got, want)
		t.Errorf("%s differs at byte %d: got %.40q, want %.40q\n%s", gvk.Kind, at, got[at:], want[at:], text)
	}
	return obj
}
