package manifests

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// anyProvisioner is the one that accepts the most claims.
const anyProvisioner = "k8s.io/minikube-hostpath"

// standIns has the least that an object of each kind needs, so that others stop waiting for it.
var standIns = map[string]string{
	"ConfigMap":      "apiVersion: v1",
	"Secret":         "apiVersion: v1",
	"ServiceAccount": "apiVersion: v1",
	"PersistentVolumeClaim": "{apiVersion: v1, " +
		"spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}}",
	"StorageClass":  "{apiVersion: storage.k8s.io/v1, provisioner: " + anyProvisioner + "}",
	"IngressClass":  "{apiVersion: networking.k8s.io/v1, spec: {controller: kuberow.dev/ingress}}",
	"PriorityClass": "{apiVersion: scheduling.k8s.io/v1, value: 0}",
	"RuntimeClass":  "{apiVersion: node.k8s.io/v1, handler: runc}",
}

// WithStandIn returns the plan with a stand-in for a missing object. It is unchanged if the kind has no stand-in, or
// the plan has that one already. A ConfigMap or Secret gets the keys that the plan refers to, with empty values.
func (p Plan) WithStandIn(kind, namespace, name string) Plan {
	fields, known := yamlDocument([]byte(standIns[kind]), 0).value.(map[string]any)
	if !known {
		return p
	}
	o := Object{Unstructured: &unstructured.Unstructured{Object: fields}}
	o.SetKind(kind)
	o.SetName(name)
	if !clusterScoped()[o.GroupVersionKind().GroupKind()] {
		o.SetNamespace(namespace)
	}
	objects := slices.Concat(p...)
	if kind == "ConfigMap" || kind == "Secret" {
		data := map[string]any{}
		for _, user := range objects {
			addKeys(data, user.pod(), name)
		}
		fields["data"] = data
	}
	return group(append(objects, o))
}

// addKeys finds the references to an object's keys in environment variables and volumes.
func addKeys(data map[string]any, value any, name string) {
	list, _ := value.([]any)
	for _, item := range list {
		addKeys(data, item, name)
	}
	fields, _ := value.(map[string]any)
	for _, item := range fields {
		addKeys(data, item, name)
	}
	if field[string](fields, "name") != name && field[string](fields, "secretName") != name {
		return
	}
	for _, reference := range append(items(fields, "items"), fields) {
		if key := field[string](reference, "key"); key != "" {
			data[key] = ""
		}
	}
}

// WithProvisioners returns the plan with StorageClasses that the cluster can serve.
func (p Plan) WithProvisioners() Plan {
	return p.edited(func(o Object) {
		if o.GetKind() == "StorageClass" && field[string](o.Object, "provisioner") != "kubernetes.io/no-provisioner" {
			o.Object["provisioner"] = anyProvisioner
		}
	})
}
