package wire_test

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/kinds"
	"kuberow/api/wire"
	"kuberow/api/wire/wiretest"
	"kuberow/sqlstore"
)

var pods = &kinds.Resource{Behavior: kinds.Behavior{
	Hub: &kinds.Version{New: func() runtime.Object { return &corev1.Pod{} }},
}}

// wantPlainResult checks that Decoded accepts the same pods as the JSON decoder, with the same contents.
func wantPlainResult(t *testing.T, text []byte) {
	t.Helper()
	want := &corev1.Pod{}
	row := &sqlstore.KV{Value: text, ModRevision: 7}
	if wire.CheckStoredForm(row) != nil {
		return
	}
	wantErr := wire.DecodeStored(text, want)
	got, err := wire.Decoded(row, pods)
	if (err == nil) != (wantErr == nil) {
		t.Fatalf("got the error %v, want %v, for %s", err, wantErr, text)
	}
	want.ResourceVersion = "7"
	if err == nil && !bytes.Equal(storedForm(t, got), storedForm(t, want)) {
		t.Fatalf("got  %s\nwant %s", storedForm(t, got), storedForm(t, want))
	}
}

func storedForm(t *testing.T, pod runtime.Object) []byte {
	t.Helper()
	wire.Normalize(pod)
	text, err := json.Marshal(pod)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestEveryFieldOfAPodIsDecoded(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, o := range wiretest.Every(t) {
		if o.GVK.Kind != "Pod" {
			continue
		}
		for range 100 {
			var pod corev1.Pod
			varied := wiretest.Vary(t, random, o, o.JSON, wiretest.Odds{Drop: 8, Change: 4})
			if err := wire.DecodeStored(varied, &pod); err != nil {
				t.Fatal(err)
			}
			pod.SetGroupVersionKind(o.GVK)
			wantPlainResult(t, storedForm(t, &pod))
		}
		return
	}
	t.Fatal("there is no sample of a pod")
}

func TestADamagedPodIsStillRejected(t *testing.T) {
	for _, port := range []string{"4294975376", "8080.5", `"8080"`, "+8080", "null", "[]"} {
		wantPlainResult(t, []byte(strings.Replace(podText, `"containerPort":8080`, `"containerPort":`+port, 1)))
	}
	const replacements = "{}[],:\"\\ 0n-\x00\xff"
	random := rand.New(rand.NewPCG(3, 4))
	for i := range len(podText) {
		changed := []byte(podText)
		changed[i] = replacements[random.IntN(len(replacements))]
		wantPlainResult(t, changed)
		wantPlainResult(t, []byte(podText[:i]+podText[i+1:]))
		wantPlainResult(t, []byte(podText[:i]+" "+podText[i:]))
	}
}

func BenchmarkDecodePod(b *testing.B) {
	row := &sqlstore.KV{Value: []byte(podText)}
	b.Run("through protobuf", func(b *testing.B) {
		for b.Loop() {
			if _, err := wire.Decoded(row, pods); err != nil {
				b.Fatal(err)
			}
		}
	})
	b.Run("plain", func(b *testing.B) {
		for b.Loop() {
			if err := wire.DecodeStored(row.Value, &corev1.Pod{}); err != nil {
				b.Fatal(err)
			}
		}
	})
}
