package wire

import (
	"bytes"
	"encoding/json"
	"reflect"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// After a restart, the server decodes every pod. Transcoding one to protobuf and running the generated decoder is
// faster than decoding its JSON by reflection. The results differ only as Normalize describes.

// podHead starts every pod that this server has stored.
var podHead = []byte(`{"kind":"Pod","apiVersion":"v1",`)

type podDecoder struct {
	transcoder Transcoder
	message    []byte
}

var podDecoders = sync.Pool{New: func() any { return &podDecoder{transcoder: Transcoder{}} }}

// decodeRow is DecodeStored for an empty obj.
func decodeRow(value []byte, obj runtime.Object) error {
	if pod, ok := obj.(*corev1.Pod); ok && decodePod(value, pod) {
		return nil
	}
	return DecodeStored(value, obj)
}

// decodePod reports whether it has filled an empty pod. If not, the pod stays empty.
func decodePod(value []byte, pod *corev1.Pod) bool {
	if !bytes.HasPrefix(value, podHead) || !json.Valid(value) { // the transcoder overlooks some damage
		return false
	}
	d := podDecoders.Get().(*podDecoder)
	defer podDecoders.Put(d)
	var err error
	d.message, err = d.transcoder.Append(d.message[:0], value, reflect.TypeFor[corev1.Pod]())
	if err != nil || pod.Unmarshal(d.message) != nil {
		*pod = corev1.Pod{}
		return false
	}
	pod.TypeMeta = metav1.TypeMeta{Kind: "Pod", APIVersion: "v1"}
	return true
}
