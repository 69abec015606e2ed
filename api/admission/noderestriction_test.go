package admission

import "testing"

// asKubelet returns a setting in which the kubelet of the node "own" writes.
func asKubelet(resource, base string) setting {
	return setting{plugin: "NodeRestriction", node: "own", resource: resource, base: base, existing: map[string]string{
		"nodes/own":           "metadata: {uid: node-uid}",
		"serviceaccounts/app": "metadata: {uid: app-uid}",
		"csidrivers/store":    "spec: {tokenRequests: [{audience: store}]}",
		"pods/far":            "metadata: {uid: pod-uid}, spec: {nodeName: other, serviceAccountName: app}",
		"pods/x": `metadata: {uid: pod-uid}, spec: {nodeName: own, serviceAccountName: app, volumes: [
			{name: a, csi: {driver: store}},
			{name: b, projected: {sources: [{configMap: {}}, {serviceAccountToken: {audience: vault}},
				{podCertificate: {signerName: example.com/mounted}}]}}]}`,
	}}
}

const mirrorBase = `spec: {nodeName: own}, metadata: {annotations: {kubernetes.io/config.mirror: m},
	ownerReferences: [{apiVersion: v1, kind: Node, name: own, uid: node-uid, controller: true}]}`

func TestKubeletWritesItsPods(t *testing.T) {
	const node = "apiVersion: v1, kind: Node, name: own, "
	const elsewhere = "spec: {nodeName: other}"
	asKubelet("pods", mirrorBase).check(t, []writeCase{
		{"mirror pod", create, "", "", ""},
		{"ordinary pod", create, "", "metadata: {annotations: null}", "can only create mirror pods"},
		{"on another node", create, "", elsewhere, "spec.nodeName set to itself"},
		{"two owners", create, "", "metadata: {ownerReferences: [{}, {}]}", "a single owner"},
		{"owner's version", create, "", withOwner("apiVersion: v2, kind: Node, name: own"), "with an owner"},
		{"owner's kind", create, "", withOwner("apiVersion: v1, kind: Pod, name: own"), "with an owner"},
		{"owner's name", create, "", withOwner("apiVersion: v1, kind: Node, name: other"), "with an owner"},
		{"owner's UID", create, "", withOwner(node + "controller: true"), "UID mismatch"},
		{"controller unset", create, "", withOwner(node), "a controller owner"},
		{"controller false", create, "", withOwner(node + "controller: false"), "a controller owner"},
		{"blocking", create, "", withOwner(node + "controller: true, blockOwnerDeletion: true"), "must not set"},
		{"not blocking", create, "",
			withOwner(node + "uid: node-uid, controller: true, blockOwnerDeletion: false"), ""},
		{"update", update, "", "", "unexpected operation"},
		{"exec", "CONNECT exec", "", "", ""},
		{"delete", remove, "", "", ""},
		{"delete elsewhere", remove, elsewhere, "", "can only delete pods"},
		{"evict", "CREATE eviction", "", "", ""},
		{"evict elsewhere", "CREATE eviction", "", "metadata: {name: far}", "can only evict pods"},
		{"status", "UPDATE status", "", "status: {phase: Running}", ""},
		{"status elsewhere", "UPDATE status", elsewhere, "", "can only update pod status"},
		{"labels through status", "UPDATE status", "", withLabel("a: b"), "cannot update labels"},
	})
}

func TestMirrorPodsReferToNoObjects(t *testing.T) {
	const secrets = "reference secrets"
	shared := []writeCase{
		{"plain variables", create, "", withContainer("env: [{value: a}, {valueFrom: {fieldRef: {}}}]"), ""},
		{"downward API", create, "", withProjected("downwardAPI: {}"), ""},
		{"account", create, "", "spec: {serviceAccountName: app}", "reference service"},
		{"pull secret", create, "", "spec: {imagePullSecrets: [{name: s}], containers: [{}]}", secrets},
		{"secret volume", create, "", withVolume("secret: {secretName: s}"), secrets},
		{"projected secret", create, "", withProjected("secret: {name: s}"), secrets},
		{"secret key", create, "", withContainer("env: [{valueFrom: {secretKeyRef: {name: s}}}]"), secrets},
		{"whole secret", create, "", withContainer("envFrom: [{secretRef: {name: s}}]"), secrets},
		{"Azure's secret", create, "", withVolume("azureFile: {secretName: s}"), secrets},
		{"iSCSI's secret", create, "", withVolume("iscsi: {secretRef: {name: s}}"), secrets},
		{"driver's secret", create, "", withVolume("csi: {nodePublishSecretRef: {name: s}}"), secrets},
	}
	setting{plugin: "ServiceAccount", resource: "pods", base: mirrorBase}.check(t, shared)
	asKubelet("pods", mirrorBase).check(t, append(shared, []writeCase{
		{"map volume", create, "", withVolume("configMap: {name: m}"), "configmaps"},
		{"projected map", create, "", withProjected("configMap: {name: m}"), "configmaps"},
		{"map key", create, "", withContainer("env: [{valueFrom: {configMapKeyRef: {name: m}}}]"), "configmaps"},
		{"whole map", create, "", withContainer("envFrom: [{configMapRef: {name: m}}]"), "configmaps"},
		{"device", create, "", "spec: {resourceClaims: [{name: gpu}]}", "resourceclaims"},
		{"claim", create, "", withVolume("persistentVolumeClaim: {}"), "persistentvolumeclaims"},
	}...))
}

func TestKubeletWritesItsNode(t *testing.T) {
	const source = "spec: {configSource: {configMap: {name: m}}}"
	const labels = "not allowed to modify labels"
	reserved := withLabel("k8s.io/a: b")
	asKubelet("nodes", "metadata: {name: own}").check(t, []writeCase{
		{"another node", update, "", "metadata: {name: other}", "not allowed to modify node"},
		{"taint", update, "", "spec: {taints: [{key: a}]}", "modify taints"},
		{"owner", update, "", withOwner("name: a"), "modify ownerReferences"},
		{"new source", update, "", source, "update configSource"},
		{"same source", update, source, source, ""},
		{"removed source", update, source, "", ""},
		{"kubelet's labels", update, "",
			withLabel("kubernetes.io/os: a, kubelet.kubernetes.io/a: b, x.node.kubernetes.io/a: b"), ""},
		{"unreserved labels", update, "", withLabel("kubernetes.io: a, notk8s.io/a: b"), ""},
		{"role", update, "", withLabel("node-role.kubernetes.io/control-plane: ''"), labels},
		{"kept label", update, reserved, reserved, ""},
		{"changed label", update, reserved, withLabel("k8s.io/a: c"), labels},
		{"removed label", update, reserved, "", labels},
	})
}

func TestKubeletRequestsTokens(t *testing.T) {
	const request = "CREATE token"
	bound := func(field string) string { return "spec: {boundObjectRef: {" + field + "}}" }
	s := asKubelet("serviceaccounts", `apiVersion: authentication.k8s.io/v1, kind: TokenRequest,
		spec: {audiences: [vault], boundObjectRef: {apiVersion: v1, kind: Pod, name: x, uid: pod-uid}}`)
	s.granted = []string{"request-serviceaccounts-token-audience granted/x"}
	s.check(t, []writeCase{
		{"projected audience", request, "", "", ""},
		{"driver's audience", request, "", "spec: {audiences: [store]}", ""},
		{"granted audience", request, "", "spec: {audiences: [granted]}", ""},
		{"other audience", request, "", "spec: {audiences: [bank]}", "not authorized"},
		{"two audiences", request, "", "spec: {audiences: [vault, store]}", "0 or 1 audiences"},
		{"unbound", request, "", "spec: {boundObjectRef: null}", "not bound to a pod"},
		{"other version", request, "", bound("apiVersion: v2"), "not bound to a pod"},
		{"other kind", request, "", bound("kind: Secret"), "not bound to a pod"},
		{"no name", request, "", bound("name: null"), "not bound to a pod"},
		{"replaced pod", request, "", bound("uid: earlier"), "does not match the UID"},
		{"pod elsewhere", request, "", bound("name: far"), "on a different node"},
	})
}

func TestKubeletWritesObjectsOfItsNode(t *testing.T) {
	asKubelet("resourceslices", "spec: {nodeName: own}").check(t, []writeCase{
		{"create slice", create, "", "", ""},
		{"delete slice", remove, "", "", ""},
		{"create shared slice", create, "", "spec: {nodeName: null}", "the same NodeName"},
		{"take another's slice", update, "spec: {nodeName: other}", "", "the same NodeName"},
		{"delete another's slice", remove, "spec: {nodeName: other}", "", "the same NodeName"},
	})
	asKubelet("leases", "metadata: {namespace: kube-node-lease, name: own}").check(t, []writeCase{
		{"create lease", create, "", "", ""},
		{"delete lease", remove, "", "", ""},
		{"another's lease", update, "", "metadata: {name: other}", "the same name"},
	})
	asKubelet("persistentvolumeclaims", "").check(t, []writeCase{
		{"claim's capacity", "UPDATE status", "", "status: {capacity: {storage: 1}}", ""},
		{"claim's phase", "UPDATE status", "", "status: {phase: Bound}", "not allowed to update fields"},
		{"claim's spec", update, "", "", "may only update PVC status"},
	})
	const serving = "spec: {signerName: kubernetes.io/kubelet-serving}"
	const client = "spec: {signerName: kubernetes.io/kube-apiserver-client-kubelet}"
	asKubelet("certificatesigningrequests", withRequest("system:node:other", "system:nodes")).check(t, []writeCase{
		{"another's serving certificate", create, "", serving, "CN=system:node:own"},
		{"another's client certificate", create, "", client, "CN=system:node:own"},
		{"other signer", create, "", "spec: {signerName: example.com/a}", ""},
		{"existing request", update, serving, serving, ""},
	})
}
