package admission

import "testing"

func TestKubeletRequestsPodCertificates(t *testing.T) {
	s := asKubelet("podcertificaterequests", `spec: {signerName: example.com/mounted, podName: x, podUID: pod-uid,
		nodeName: own, nodeUID: node-uid, serviceAccountName: app, serviceAccountUID: app-uid}`)
	s.existing["pods/mirror"] = `spec: {nodeName: own},
		metadata: {uid: pod-uid, annotations: {kubernetes.io/config.mirror: m}}`
	s.granted = []string{"request-serviceaccounts-podcertificate-signer example.com:granted/app"}
	s.check(t, []writeCase{
		{"granted signer", create, "", "spec: {signerName: example.com/granted}", ""},
		{"for its pod", create, "", "", ""},
		{"issuing", "UPDATE status", "", "", "unexpected operation UPDATE"},
		{"other node", create, "", "spec: {nodeName: other}", "not the requesting node"},
		{"replaced node", create, "", "spec: {nodeUID: earlier}", "inconsistent with the running node"},
		{"missing pod", create, "", "spec: {podName: gone}", `while retrieving pod "ns/gone"`},
		{"replaced pod", create, "", "spec: {podUID: earlier}", "contains pod UID"},
		{"pod elsewhere", create, "", "spec: {podName: far}", "is not running on node"},
		{"mirror pod", create, "", "spec: {podName: mirror}", "is a mirror pod"},
		{"other account", create, "", "spec: {serviceAccountName: default}", "contains serviceAccountName"},
		{"replaced account", create, "", "spec: {serviceAccountUID: earlier}", "names service account UID"},
		{"other signer", create, "", "spec: {signerName: example.com/other}", "example.com/other"},
	})
}
