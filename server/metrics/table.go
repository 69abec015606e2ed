package metrics

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	quota "k8s.io/apiserver/pkg/quota/v1"
	metricsv1 "k8s.io/metrics/pkg/apis/metrics/v1"
)

// convert returns items as a table or as metadata only, whichever the Accept header names.
func convert(items []runtime.Object, as schema.GroupVersionKind, single bool, include string) runtime.Object {
	switch {
	case as.Kind == "Table":
		return table(items, as, metav1.IncludeObjectPolicy(include))
	case single:
		return partial(items[0], as.GroupVersion())
	}
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(as.GroupVersion().WithKind("PartialObjectMetadataList"))
	for _, item := range items {
		list.Items = append(list.Items, *partial(item, as.GroupVersion()))
	}
	return list
}

func partial(item runtime.Object, version schema.GroupVersion) *metav1.PartialObjectMetadata {
	p := meta.AsPartialObjectMetadata(item.(metav1.Object))
	p.SetGroupVersionKind(version.WithKind("PartialObjectMetadata"))
	return p
}

func table(items []runtime.Object, as schema.GroupVersionKind, include metav1.IncludeObjectPolicy) *metav1.Table {
	t := &metav1.Table{Rows: []metav1.TableRow{}, ColumnDefinitions: []metav1.TableColumnDefinition{
		{Name: "Name", Type: "string", Format: "name"},
		{Name: "cpu", Type: "string", Format: "quantity"},
		{Name: "memory", Type: "string", Format: "quantity"},
		{Name: "Window", Type: "string", Format: "duration"},
	}}
	t.SetGroupVersionKind(as)
	for _, item := range items {
		row := metav1.TableRow{Cells: cells(item)}
		if include == metav1.IncludeObject {
			row.Object.Object = item
		} else if include != metav1.IncludeNone {
			row.Object.Object = partial(item, as.GroupVersion())
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

func cells(item runtime.Object) []any {
	row := func(name string, usage corev1.ResourceList, window metav1.Duration) []any {
		return []any{name, usage.Cpu().String(), usage.Memory().String(), window.Duration.String()}
	}
	if node, ok := item.(*metricsv1.NodeMetrics); ok {
		return row(node.Name, node.Usage, node.Window)
	}
	pod := item.(*metricsv1.PodMetrics)
	var usage corev1.ResourceList
	for _, c := range pod.Containers {
		usage = quota.Add(usage, c.Usage)
	}
	return row(pod.Name, usage, pod.Window)
}
