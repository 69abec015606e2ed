package datadir

import (
	"strings"
	"testing"
)

func TestDropVirtual(t *testing.T) {
	v := virtualObjects{nodes: []string{"node-1"}, classes: []string{"standard"}, ingressIP: "10.96.0.9"}
	const bound = `{"metadata":{"annotations":{"a":"b","pv.kubernetes.io/bind-completed":"yes",
		"volume.kubernetes.io/storage-provisioner":"volume.kuberow.dev"}},
		"spec":{"volumeName":"v","storageClassName":"standard"},"status":{"phase":"Bound"}}`
	for _, c := range []struct{ key, value, want string }{ // an empty want means omitted
		{"minions/node-1", `{}`, ""},
		{"minions/worker", `{}`, `{}`},
		{"storageclasses/standard", `{}`, ""},
		{"csidrivers/volume.kuberow.dev", `{}`, ""},
		{"ingressclasses/nginx", `{"spec":{"controller":"k8s.io/ingress-nginx"}}`, "ingress-nginx"},
		{"gateway.networking.k8s.io/gatewayclasses/kuberow",
			`{"kind":"GatewayClass","spec":{"controllerName":"kuberow.dev/gateway"}}`, ""},
		{"gateway.networking.k8s.io/gateways/default/g", `{"kind":"Gateway","status":{}}`, `{"kind":"Gateway"}`},
		{"services/specs/default/g-kuberow",
			`{"metadata":{"labels":{"service.kubernetes.io/service-proxy-name":"kuberow-gateway"}}}`, ""},
		{"persistentvolumes/v", `{"spec":{"csi":{"driver":"volume.kuberow.dev"}}}`, ""},
		{"persistentvolumes/own", `{"spec":{"hostPath":{"path":"/a"}}}`, `"/a"`},
		{"persistentvolumeclaims/default/c", bound, `{"a":"b"}},"spec":{"resources":{}},"status":{"phase":"Pending"}`},
		{"persistentvolumeclaims/default/c", `{"spec":{"storageClassName":"standard"}}`, `"spec":{"resources":{}}`},
		{"persistentvolumeclaims/default/c", `{"spec":{"volumeName":"own","storageClassName":"standard"}}`, `"own"`},
		{"pods/default/p", `{"spec":{"nodeName":"node-1"},"status":{"podIP":"10.0.0.1"}}`,
			`null},"status":{"phase":"Pending"}`},
		{"pods/default/p", `{"spec":{"nodeName":"node-1"},"status":{"phase":"Succeeded"}}`, `"node-1"`},
		{"pods/default/p", `{"spec":{"nodeName":"worker"}}`, `"worker"`},
		{"ingress/default/i", `{"status":{"loadBalancer":{"ingress":[{"ip":"10.96.0.9"}]}}}`, `"loadBalancer":{}`},
		{"services/specs/default/s", `{"spec":{"clusterIP":"10.96.0.5"},
			"status":{"loadBalancer":{"ingress":[{"ip":"10.96.0.5"}]}}}`, `"loadBalancer":{}`},
	} {
		got, err := v.drop("/registry/"+c.key, []byte(c.value))
		if err != nil || (got == nil) != (c.want == "") || !strings.Contains(string(got), c.want) {
			t.Errorf("%s: got %s, %v; want %s", c.key, got, err, c.want)
		}
	}
}
