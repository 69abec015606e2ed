package auth

// The expected decisions are those of k8s.io/kubernetes/plugin/pkg/auth/authorizer/node.

import (
	"net/http/httptest"
	"strings"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/filters"
	"k8s.io/apiserver/pkg/endpoints/request"
	"sigs.k8s.io/yaml"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func parse[T any](fields string) *T {
	object := new(T)
	return must(object, yaml.UnmarshalStrict([]byte("{"+fields+"}"), object))
}

func kubeletOf(node string) user.Info {
	return &user.DefaultInfo{Name: "system:node:" + node, Groups: []string{user.NodesGroup}}
}

// allows authorizes a request given as "METHOD URL".
func allows(t *testing.T, z authorizer.Authorizer, u user.Info, line string) bool {
	method, url, _ := strings.Cut(line, " ")
	parser := request.RequestInfoFactory{
		APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api"),
	}
	info := must(parser.NewRequestInfo(httptest.NewRequest(method, url, nil)))
	ctx := request.WithUser(request.WithRequestInfo(t.Context(), info), u)
	decision, _, err := z.Authorize(ctx, must(filters.GetAuthorizerAttributes(ctx)))
	return must(decision, err) == authorizer.DecisionAllow
}

func objectsOfNodeA() objects {
	return objects{
		"pods/ns/web": parse[corev1.Pod](`
			status: {resourceClaimStatuses: [{}, {resourceClaimName: generated}]},
			spec: {nodeName: a, serviceAccountName: app, resourceClaims: [{}, {resourceClaimName: gpu}],
				volumes: [{persistentVolumeClaim: {claimName: data}}, {cinder: {secretRef: {name: cinder}}}],
				containers: [{env: [{value: plain},
					{valueFrom: {secretKeyRef: {name: key}}}, {valueFrom: {configMapKeyRef: {name: settings}}}]}]}`),
		"persistentvolumes//bound": parse[corev1.PersistentVolume](`spec: {claimRef: {namespace: ns, name: data},
			csi: {nodeStageSecretRef: {namespace: ns, name: stage}}}`),
		"persistentvolumes//free": parse[corev1.PersistentVolume](
			"spec: {csi: {nodeStageSecretRef: {namespace: ns, name: unused}}}"),
		"volumeattachments//disk":        parse[storagev1.VolumeAttachment]("spec: {nodeName: a}"),
		"resourceslices//local":          parse[resourcev1.ResourceSlice]("spec: {nodeName: a}"),
		"resourceslices//shared":         parse[resourcev1.ResourceSlice](""),
		"podcertificaterequests/ns/cert": parse[certificatesv1.PodCertificateRequest]("spec: {nodeName: a}"),
	}
}

func TestWhichNodesMayMakeARequest(t *testing.T) {
	const (
		core         = " /api/v1/namespaces/ns/"
		storage      = " /apis/storage.k8s.io/v1/"
		devices      = " /apis/resource.k8s.io/v1/"
		certificates = " /apis/certificates.k8s.io/v1/namespaces/ns/podcertificaterequests/"
		leases       = " /apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
	)
	z := NewNode(objectsOfNodeA())
	for _, c := range []struct{ request, nodes string }{
		{"GET" + core + "pods/web", "a"},
		{"GET" + core + "pods/gone", ""},
		{"GET /api/v1/pods?fieldSelector=spec.nodeName=a", "a"},
		{"GET /api/v1/pods?fieldSelector=spec.nodeName!=a", ""},
		{"GET /api/v1/pods?fieldSelector=spec.schedulerName=a", ""},
		{"GET" + core + "secrets/key", "a"},
		{"GET" + core + "secrets/cinder", "a"},
		{"GET" + core + "secrets/stage", "a"},
		{"GET" + core + "secrets/unused", ""},
		{"GET" + core + "secrets/settings", ""},
		{"GET" + core + "configmaps/settings", "a"},
		{"GET" + core + "serviceaccounts/app", "a"},
		{"POST" + core + "serviceaccounts/app/token", "a"},
		{"GET" + core + "serviceaccounts/app/token", ""},
		{"GET" + core + "serviceaccounts?fieldSelector=metadata.name=app", ""},
		{"GET /api/v1/persistentvolumes/bound", "a"},
		{"GET /api/v1/persistentvolumes/free", ""},
		{"GET" + storage + "volumeattachments/disk", "a"},
		{"GET" + storage + "volumeattachments/gone", ""},
		{"POST" + storage + "csinodes", "ab"},
		{"PUT" + storage + "csinodes/b", "b"},
		{"POST" + leases, "ab"},
		{"PUT" + leases + "/b", "b"},
		{"GET" + devices + "resourceslices/local", "a"},
		{"GET" + devices + "resourceslices/shared", ""},
		{"GET" + devices + "resourceslices/gone", ""},
		{"GET" + devices + "namespaces/ns/resourceclaims/gpu", "a"},
		{"GET" + devices + "namespaces/ns/resourceclaims/generated", "a"},
		{"GET" + devices + "namespaces/ns/resourceclaims/other", ""},
		{"GET" + certificates + "cert", "a"},
		{"GET" + certificates + "gone", ""},
	} {
		got := ""
		for _, node := range []string{"a", "b"} {
			if allows(t, z, kubeletOf(node), c.request) {
				got += node
			}
		}
		if got != c.nodes {
			t.Errorf("%s is allowed for the nodes %q, want %q", c.request, got, c.nodes)
		}
	}
}

func TestKubeletNeedsBothNameAndGroup(t *testing.T) {
	for _, u := range []*user.DefaultInfo{{Name: "system:node:a"}, {Name: "a", Groups: []string{user.NodesGroup}}} {
		if allows(t, NewNode(objects{}), u, "GET /api/v1/services") {
			t.Errorf("%+v was taken for a kubelet", u)
		}
	}
}

func TestKubeletIsToldWhatItMayDoWithAServiceAccount(t *testing.T) {
	const want = "can only create tokens for individual service accounts"
	for verb, name := range map[string]string{"get": "app", "create": ""} {
		a := ask("", verb, "ns", "serviceaccounts", "token", name)
		a.User = kubeletOf("a")
		if _, got, err := NewNode(objectsOfNodeA()).Authorize(t.Context(), a); got != want || err != nil {
			t.Errorf("%s %q: got %q, want %q; error: %v", verb, name, got, want, err)
		}
	}
}
