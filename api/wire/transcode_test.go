package wire_test

import (
	"bytes"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	clientscheme "k8s.io/client-go/kubernetes/scheme"

	"kuberow/api/wire"
	"kuberow/api/wire/wiretest"
)

// TestTranscodeIsTheGeneratedCode compares every kind of k8s.io/api, with all fields set and with any of them missing.
func TestTranscodeIsTheGeneratedCode(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	decoded := map[string]bool{}
	for _, o := range wiretest.Every(t) {
		for round := range 8 {
			text := o.JSON
			if round > 0 {
				text = wiretest.Vary(t, random, o, text, wiretest.Odds{Drop: 8, Change: 4})
			}
			obj, err := clientscheme.Scheme.New(o.GVK)
			if err != nil {
				t.Fatal(err)
			}
			if err := wire.DecodeStored(text, obj); err != nil {
				t.Fatal(err)
			}
			want, err := obj.(interface{ Marshal() ([]byte, error) }).Marshal()
			if err != nil {
				t.Fatal(err)
			}
			got, err := wire.Transcode(nil, text, reflect.TypeOf(obj).Elem())
			if err != nil {
				decoded[o.GVK.Kind] = true
				continue
			}
			if !bytes.Equal(got, want) {
				t.Errorf("%s: the message differs at byte %d of %d (%d)\n%s", o.GVK, differ(got, want), len(want), len(got), text)
				break
			}
		}
	}
	// Maps of lists, and what no list holds.
	want := []string{"AuthorizationConditionsReview", "CertificateSigningRequest", "LocalSubjectAccessReview", "PodDisruptionBudget", "SelfSubjectReview", "SubjectAccessReview", "TokenRequest", "TokenReview"}
	if got := slices.Sorted(maps.Keys(decoded)); !slices.Equal(got, want) {
		t.Errorf("decoded as before are %v, want %v", got, want)
	}
}

// TestTranscoderIsTranscode lists objects that each differ a little from the previous one, so that some values repeat.
// Truncated texts in between must leave nothing behind.
func TestTranscoderIsTranscode(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	list := wire.Transcoder{} // shared by all kinds
	for _, o := range wiretest.Every(t) {
		obj, err := clientscheme.Scheme.New(o.GVK)
		if err != nil {
			t.Fatal(err)
		}
		goType, item := reflect.TypeOf(obj).Elem(), o.JSON
		for range 4 {
			for _, text := range [][]byte{item[:random.IntN(len(item))], item, item} {
				want, wantErr := wire.Transcode([]byte("earlier"), text, goType)
				got, err := list.Append([]byte("earlier"), text, goType)
				if (err == nil) != (wantErr == nil) || err == nil && !bytes.Equal(got, want) {
					t.Fatalf("%s differs at byte %d (errors: %v, %v)\n%s", o.GVK, differ(got, want), err, wantErr, text)
				}
			}
			item = wiretest.Vary(t, random, o, item, wiretest.Odds{Drop: 1, Change: 2})
		}
	}
}

func differ(a, b []byte) int {
	for i := range a {
		if i >= len(b) || a[i] != b[i] {
			return i
		}
	}
	return len(a)
}

func BenchmarkTranscode(b *testing.B) {
	obj := &corev1.Pod{}
	text := []byte(podText)
	b.Run("transcode", func(b *testing.B) {
		var dst []byte
		for b.Loop() {
			var err error
			if dst, err = wire.Transcode(dst[:0], text, reflect.TypeOf(obj).Elem()); err != nil {
				b.Fatal(err)
			}
		}
	})
	b.Run("decode", func(b *testing.B) {
		for b.Loop() {
			o := &corev1.Pod{}
			if err := wire.DecodeStored(text, o); err != nil {
				b.Fatal(err)
			}
			if _, err := o.Marshal(); err != nil {
				b.Fatal(err)
			}
		}
	})
}

// BenchmarkTranscodeList transcodes a page of 500 pods, with and without remembering values.
func BenchmarkTranscodeList(b *testing.B) {
	random := rand.New(rand.NewPCG(5, 6))
	pod := wiretest.Object{GVK: corev1.SchemeGroupVersion.WithKind("Pod")}
	var replicas, unrelated [][]byte
	for i := range 500 {
		replicas = append(replicas, []byte(strings.Replace(podText, "000500", strconv.Itoa(i), 1)))
		text := strings.NewReplacer(`"name":"`, `"name":"`+strconv.Itoa(i), "100m", strconv.Itoa(i)+"m").Replace(podText)
		unrelated = append(unrelated, wiretest.Vary(b, random, pod, []byte(text), wiretest.Odds{Drop: 10}))
	}
	run := func(page [][]byte, remember bool) func(*testing.B) {
		return func(b *testing.B) {
			var dst []byte
			for b.Loop() {
				var list wire.Transcoder
				if remember {
					list = wire.Transcoder{}
				}
				for _, text := range page {
					var err error
					if dst, err = list.Append(dst[:0], text, reflect.TypeFor[corev1.Pod]()); err != nil {
						b.Fatal(err)
					}
				}
			}
		}
	}
	b.Run("replicas/plain", run(replicas, false))
	b.Run("replicas/remembering", run(replicas, true))
	b.Run("unrelated/plain", run(unrelated, false))
	b.Run("unrelated/remembering", run(unrelated, true))
}

const podText = `{"kind":"Pod","apiVersion":"v1","metadata":{"name":"p-000500","namespace":"kbench","uid":"338ee905-3816-4c88-9eb2-4f002e7b9515","resourceVersion":"77","generation":1,"creationTimestamp":"2026-12-17T08:48:11Z","labels":{"app":"bench","shard":"s0"},"managedFields":[{"manager":"Go-http-client","operation":"Update","apiVersion":"v1","time":"2026-12-17T08:48:11Z","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:labels":{".":{},"f:app":{},"f:shard":{}}},"f:spec":{"f:automountServiceAccountToken":{},"f:containers":{"k:{\"name\":\"c\"}":{".":{},"f:args":{},"f:env":{".":{},"k:{\"name\":\"A\"}":{".":{},"f:name":{},"f:value":{}},"k:{\"name\":\"B\"}":{".":{},"f:name":{},"f:value":{}}},"f:image":{},"f:imagePullPolicy":{},"f:name":{},"f:ports":{".":{},"k:{\"containerPort\":8080,\"protocol\":\"TCP\"}":{".":{},"f:containerPort":{},"f:name":{},"f:protocol":{}}},"f:terminationMessagePolicy":{}}},"f:dnsPolicy":{},"f:tolerations":{}}}}]},"spec":{"containers":[{"name":"c","image":"app:1","args":["serve","--port=8080"],"ports":[{"name":"http","containerPort":8080,"protocol":"TCP"}],"env":[{"name":"A","value":"1"},{"name":"B","value":"two"}],"resources":{"limits":{"memory":"128Mi"},"requests":{"cpu":"100m","memory":"64Mi"}},"readinessProbe":{"httpGet":{"path":"/ready","port":"http","scheme":"HTTP"},"timeoutSeconds":1,"periodSeconds":10,"successThreshold":1,"failureThreshold":3},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"bench-node","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority"},"status":{"phase":"Pending","qosClass":"Burstable"}}`
