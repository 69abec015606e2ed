package rest

import (
	"bytes"

	"k8s.io/apimachinery/pkg/util/validation"

	"kuberow/api/kinds"
)

// A nodeFilter is the name of the node whose pods a watch selects. Every kubelet has such a watch, and every change
// to a pod is offered to all of them, so the filter rejects other nodes' pods without decoding them.
type nodeFilter []byte

// nodeFilter returns nil unless the selector requires one node's name, which no encoder has a reason to escape.
func (s selector) nodeFilter(res *kinds.Resource) nodeFilter {
	if s.fields == nil || res.Custom || res.Kind != "Pod" {
		return nil
	}
	name, ok := s.fields.RequiresExactMatch("spec.nodeName")
	if !ok || len(validation.IsDNS1123Subdomain(name)) > 0 {
		return nil
	}
	return nodeFilter(name)
}

// excludes reports that a stored pod cannot be on the node. JSON from an etcd client may escape any character.
func (f nodeFilter) excludes(stored []byte) bool {
	return f != nil && !bytes.Contains(stored, f) && !bytes.Contains(stored, []byte(`\u`))
}
