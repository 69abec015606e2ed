package importer

import (
	"encoding/json"
	"fmt"
	"regexp"
	"sync"

	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	apiextensionsv1beta1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1beta1"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	kjson "sigs.k8s.io/json"

	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
)

// Most beta versions became stable without a change of shape. The others are converted here, and any field that
// remains unknown is reported when the object is decoded.

// unstatedVersion is the version of an object whose kind is known only from its file's name.
const unstatedVersion = "unstated"

var builtInKinds = sync.OnceValue(func() *kinds.Registry {
	registry, err := kinds.NewRegistry(builtin.Resources()...)
	utilruntime.Must(err)
	return registry
})

var betaVersion = regexp.MustCompile(`^v\d+beta\d+$`)

// movedFromExtensions has the present API group of each kind.
var movedFromExtensions = map[string]string{
	"DaemonSet": "apps", "Deployment": "apps", "ReplicaSet": "apps",
	"Ingress": "networking.k8s.io", "NetworkPolicy": "networking.k8s.io",
}

// fields is a decoded JSON object.
type fields = map[string]any

// conversions rewrite an object of a former apiVersion in place.
var conversions = map[string]func(obj fields, from schema.GroupVersion){
	"DaemonSet": convertWorkload, "Deployment": convertWorkload, "ReplicaSet": convertWorkload,
	"StatefulSet": convertWorkload, "Ingress": convertIngress, "PodDisruptionBudget": convertBudget,
	"EndpointSlice": convertEndpointSlice, "HorizontalPodAutoscaler": convertAutoscaler,
	"PriorityLevelConfiguration": convertPriorityLevel,
}

// presentKind returns the API group that a kind has today.
func (c *Copy) presentKind(gvk schema.GroupVersionKind) schema.GroupKind {
	kind := gvk.GroupKind()
	// A live source also serves these in their present group, and a key must not have two watches.
	if group, moved := movedFromExtensions[kind.Kind]; moved && kind.Group == "extensions" && c.options.Source == nil {
		kind.Group = group
	}
	return kind
}

// upgrade converts an object of a built-in kind from a version that is no longer served.
func (c *Copy) upgrade(o *object) error {
	from := o.gvk.GroupVersion()
	kind := c.presentKind(o.gvk)
	r := builtInKinds().ForKind(kind)
	removed := betaVersion.MatchString(from.Version) || from.String() == "batch/v2alpha1"
	convertible := removed || from.Version == unstatedVersion
	if r == nil || r.Version(from.Version) != nil || !convertible {
		return nil
	}
	o.gvk = r.Versions[0].GVK
	if removed {
		o.formerVersion = from.String()
	}
	var obj fields
	err := kjson.UnmarshalCaseSensitivePreserveInts(o.json, &obj)
	switch convert := conversions[kind.Kind]; {
	case err != nil:
	case kind == crdKind && (removed || child(obj["spec"], "f:version") != nil):
		o.formerVersion = "" // kube-apiserver still stores CRDs in this version
		o.json, err = convertDefinition(o.json)
	case convert != nil:
		convert(obj, from)
		o.json, err = json.Marshal(obj)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", o, err)
	}
	return nil
}

// mapAt returns the object at a path, or an unattached one if there is none.
func mapAt(v any, path ...string) fields {
	parent, _ := v.(fields)
	found, _, _ := unstructured.NestedFieldNoCopy(parent, path...)
	if m, ok := found.(fields); ok && m != nil {
		return m
	}
	return fields{}
}

func listAt(m fields, name string) []any {
	list, _ := m[name].([]any)
	return list
}

// move transfers a field, if it is set.
func move(from fields, name string, to fields, newName string) {
	if value, ok := from[name]; ok {
		delete(from, name)
		to[newName] = value
	}
}

// convertWorkload spells out the defaults that apps/v1 no longer has.
func convertWorkload(obj fields, from schema.GroupVersion) {
	spec := mapAt(obj, "spec")
	if spec["selector"] == nil {
		spec["selector"] = fields{"matchLabels": mapAt(spec, "template", "metadata", "labels")}
	}
	hasStrategy := obj["kind"] == "DaemonSet" || obj["kind"] == "StatefulSet"
	if hasStrategy && from.Version == "v1beta1" && spec["updateStrategy"] == nil {
		spec["updateStrategy"] = fields{"type": "OnDelete"}
	}
}

func convertIngress(obj fields, _ schema.GroupVersion) {
	convertBackend := func(backend fields) {
		service := fields{}
		port := fields{}
		if _, named := backend["servicePort"].(string); named {
			move(backend, "servicePort", port, "name")
		}
		move(backend, "servicePort", port, "number")
		move(backend, "serviceName", service, "name")
		if len(service) > 0 {
			backend["service"] = service
			service["port"] = port
		}
	}
	spec := mapAt(obj, "spec")
	move(spec, "backend", spec, "defaultBackend")
	convertBackend(mapAt(spec, "defaultBackend"))
	for _, rule := range listAt(spec, "rules") {
		for _, path := range listAt(mapAt(rule, "http"), "paths") {
			convertBackend(mapAt(path, "backend"))
			if mapAt(path)["pathType"] == nil {
				mapAt(path)["pathType"] = "ImplementationSpecific"
			}
		}
	}
}

// convertBudget keeps the meaning of an empty selector, which matched no pods and now matches all.
func convertBudget(obj fields, from schema.GroupVersion) {
	selector := mapAt(obj, "spec", "selector")
	if from.Version == "v1beta1" && len(mapAt(selector, "matchLabels"))+len(listAt(selector, "matchExpressions")) == 0 {
		delete(mapAt(obj, "spec"), "selector")
	}
}

func convertEndpointSlice(obj fields, _ schema.GroupVersion) {
	for _, item := range listAt(obj, "endpoints") {
		endpoint := mapAt(item)
		move(mapAt(endpoint, "topology"), "kubernetes.io/hostname", endpoint, "nodeName")
		move(mapAt(endpoint, "topology"), "topology.kubernetes.io/zone", endpoint, "zone")
		move(endpoint, "topology", endpoint, "deprecatedTopology")
	}
}

func convertPriorityLevel(obj fields, _ schema.GroupVersion) {
	limited := mapAt(obj, "spec", "limited")
	move(limited, "assuredConcurrencyShares", limited, "nominalConcurrencyShares")
}

// convertAutoscaler groups the fields of each metric of autoscaling/v2beta1, such as targetAverageValue.
func convertAutoscaler(obj fields, from schema.GroupVersion) {
	if from.Version != "v2beta1" {
		return
	}
	for side, metrics := range map[string][]any{
		"target": listAt(mapAt(obj, "spec"), "metrics"), "current": listAt(mapAt(obj, "status"), "currentMetrics"),
	} {
		for _, metric := range metrics {
			for _, source := range mapAt(metric) { // one of resource, pods, object and so on
				convertMetric(mapAt(source), side)
			}
		}
	}
}

func convertMetric(source fields, side string) {
	id := fields{}
	amount := fields{}
	move(source, "target", source, "describedObject")
	move(source, "metricName", id, "name")
	move(source, "selector", id, "selector")
	move(source, "metricSelector", id, "selector")
	for _, f := range []struct{ from, to, targetType string }{
		{side + "Value", "value", "Value"},
		{"averageValue", "averageValue", "AverageValue"},
		{side + "AverageValue", "averageValue", "AverageValue"},
		{side + "AverageUtilization", "averageUtilization", "Utilization"},
	} {
		if source[f.from] != nil && side == "target" {
			amount["type"] = f.targetType
		}
		move(source, f.from, amount, f.to)
	}
	source[side] = amount
	if len(id) > 0 {
		source["metric"] = id
	}
}

func convertDefinition(text []byte) ([]byte, error) {
	var (
		old      apiextensionsv1beta1.CustomResourceDefinition
		internal apiextensions.CustomResourceDefinition
		d        apiextensionsv1.CustomResourceDefinition
	)
	if err := kjson.UnmarshalCaseSensitivePreserveInts(text, &old); err != nil {
		return nil, err
	}
	upstreamTypes().Default(&old)
	if err := upstreamTypes().Convert(&old, &internal, nil); err != nil {
		return nil, err
	}
	if err := upstreamTypes().Convert(&internal, &d, nil); err != nil {
		return nil, err
	}
	for i, v := range d.Spec.Versions {
		if v.Schema == nil { // it was optional
			d.Spec.Versions[i].Schema = anySchema()
		}
	}
	return json.Marshal(&d)
}
