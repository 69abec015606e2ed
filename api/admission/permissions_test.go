package admission

import (
	"crypto/ed25519"
	"crypto/x509/pkix"
	"encoding/base64"
	"testing"

	"k8s.io/client-go/util/cert"

	"kuberow/api/kinds"
)

func withRequest(name, group string) string {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	request := must(cert.MakeCSR(key, &pkix.Name{CommonName: name, Organization: []string{group}}, nil, nil))
	return "spec: {request: " + base64.StdEncoding.EncodeToString(request) + "}"
}

func TestSignersNeedPermission(t *testing.T) {
	const own = "spec: {signerName: example.com/own}"
	const issued = "status: {certificate: AAAA}"
	s := setting{plugin: "CertificateApproval", resource: "certificatesigningrequests",
		base: "spec: {signerName: example.org/other}",
		granted: []string{"approve signers/example.com/own", "sign signers/example.com/*",
			"attest signers/example.com/*"},
	}
	s.check(t, []writeCase{
		{"approve", "UPDATE approval", own, own, ""},
		{"approve with a changed signer", "UPDATE approval", "", own, "not permitted to approve"},
		{"label", update, "", withLabel("a: b"), ""},
	})
	s.plugin = "CertificateSigning"
	s.check(t, []writeCase{
		{"sign", "UPDATE status", own, issued, ""},
		{"sign for another", "UPDATE status", "", issued, "not permitted to sign"},
		{"fail for another", "UPDATE status", "", "status: {conditions: [{type: Failed}]}", "not permitted to sign"},
		{"same status", "UPDATE status", issued, issued, ""},
		{"approval", "UPDATE approval", "", "status: {conditions: [{type: Approved}]}", ""},
	})
	s.plugin = "ClusterTrustBundleAttest"
	s.resource = "clustertrustbundles"
	const denied = "not permitted to attest"
	s.check(t, []writeCase{
		{"attest", create, "", own, ""},
		{"attest for another", create, "", "", denied},
		{"no signer", create, "", "spec: null", ""},
		{"bundle's contents", update, "", "spec: {trustBundle: a}", denied},
		{"bundle's label", update, "", withLabel("a: b"), denied},
		{"bundle's annotation", update, "", withAnnotation("a: b"), denied},
		{"garbage collection", update, withOwner("name: a"), "", ""},
	})
}

func TestNoClientCertificateForMasters(t *testing.T) {
	const client = "spec: {signerName: kubernetes.io/kube-apiserver-client}"
	setting{plugin: "CertificateSubjectRestriction", resource: "certificatesigningrequests",
		base: withRequest("alice", "system:masters"),
	}.check(t, []writeCase{
		{"client signer", create, "", client, "system:masters group is not allowed"},
		{"other signer", create, "", "spec: {signerName: example.com/a}", ""},
		{"existing request", update, client, client, ""},
	})
}

func TestOwnersNeedPermission(t *testing.T) {
	owner := func(name, blocks string) string {
		return withOwner("apiVersion: v1, kind: Node, name: " + name + ", uid: " + name +
			", blockOwnerDeletion: " + blocks)
	}
	const denied = "can't set finalizers on"
	s := setting{plugin: "OwnerReferencesPermissionEnforcement", resource: "pods"}
	s.check(t, []writeCase{
		{"new object", create, "", owner("a", "null"), ""},
		{"new owner", update, "", owner("a", "null"), "a resource you can't delete"},
		{"same owner", update, owner("a", "true"), owner("a", "true"), ""},
		{"pod status", "UPDATE status", "", owner("a", "true"), ""},
	})
	s.granted = []string{"delete pods/x", "update nodes/finalizers/own"}
	s.check(t, []writeCase{
		{"not blocking", update, "", owner("a", "false"), ""},
		{"blocking with permission", create, "", owner("own", "true"), ""},
		{"blocking", create, "", owner("a", "true"), denied},
		{"starts blocking", update, owner("a", "false"), owner("a", "true"), denied},
		{"blocks another", update, owner("b", "true"), owner("a", "true"), denied},
		{"already blocking", update, owner("a", "true, controller: true"), owner("a", "true"), ""},
		{"unknown kind", create, "", withOwner("apiVersion: v1, kind: Cat, blockOwnerDeletion: true"), "RESTMapping"},
		{"unknown version", create, "", withOwner("apiVersion: v2, kind: Pod, blockOwnerDeletion: true"),
			"RESTMapping"},
	})
}

func TestAccountLimitsMountableSecrets(t *testing.T) {
	const denied = "does not reference th"
	const debugger = "spec: {ephemeralContainers: [{envFrom: [{secretRef: {name: other}}]}]}"
	const token = "name: kube-api-access-a"
	const mount = "volumeMounts: [{" + token + ", readOnly: true, mountPath: " +
		"/var/run/secrets/kubernetes.io/serviceaccount}]"
	setting{plugin: "ServiceAccount", resource: "pods", base: "spec: {serviceAccountName: app}",
		existing: map[string]string{"serviceaccounts/app": "secrets: [{name: listed}], " +
			withAnnotation("kubernetes.io/enforce-mountable-secrets: 'true'")},
	}.check(t, []writeCase{
		{"listed", create, "", withVolume("secret: {secretName: listed}"), ""},
		{"volume", create, "", withVolume("secret: {secretName: other}"), denied},
		{"variable", create, "", withContainer("env: [{valueFrom: {secretKeyRef: {name: other}}}]"), denied},
		{"plain variables", create, "", withContainer(mount + ", env: [{value: a}, {valueFrom: {fieldRef: {}}}]"), ""},
		{"pull secret", create, "", "spec: {imagePullSecrets: [{name: other}]}", denied},
		{"new debugger", "UPDATE ephemeralcontainers", "", debugger, denied},
		{"existing debugger", update, debugger, debugger, ""},
		{"existing token volume", create, "", "spec: {containers: [{name: c}], volumes: [{" + token + "}]}",
			"sets " + withContainer(mount)},
	})
}

func TestPodSecurityChecksWrites(t *testing.T) {
	setting{plugin: "PodSecurity", resource: "pods", base: "spec: {hostPID: true}",
		existing: map[string]string{"namespaces/ns": withLabel("pod-security.kubernetes.io/enforce: baseline")},
	}.check(t, []writeCase{
		{"create", create, "", "", "violates PodSecurity"},
		{"new image", update, withContainer("image: a"), withContainer("image: b"), "violates PodSecurity"},
		{"delete", remove, "", "", ""},
	})
	setting{plugin: "PodSecurity", resource: "namespaces"}.check(t, []writeCase{
		{"unknown level", create, "", withLabel("pod-security.kubernetes.io/enforce: lax"), "must be one of"},
	})
}

func TestUnknownPermissionIsAnErrorAndNoDenial(t *testing.T) {
	w := newWorld(t)
	const signer = "spec: {signerName: example.com/a}"
	for _, c := range []struct{ plugin, resource, request, object string }{
		{"CertificateApproval", "certificatesigningrequests", "UPDATE approval", ""},
		{"CertificateSigning", "certificatesigningrequests", "UPDATE status", "status: {certificate: AAAA}"},
		{"ClusterTrustBundleAttest", "clustertrustbundles", create, signer},
	} {
		for _, cluster := range []*kinds.Cluster{nil, {}} {
			a := setting{resource: c.resource}.attributes(w, writeCase{request: c.request, object: c.object})
			a.Cluster = cluster
			wantError(t, w.only(t, c.plugin, "", nil)(a), "no authorizer is configured")
		}
	}
}
