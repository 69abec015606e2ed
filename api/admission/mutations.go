package admission

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/traffic"
	"kuberow/internal/base/fielddiff"
)

type responseHeaderKey struct{}

// WithResponseHeader lets the plugins set [traffic.MutatedHeader] in a request's response.
func WithResponseHeader(ctx context.Context, header http.Header) context.Context {
	return context.WithValue(ctx, responseHeaderKey{}, header)
}

// reportMutations runs a mutation that the cluster's users have configured, and names the fields that it changed.
func reportMutations(ctx context.Context, object runtime.Object, mutate func() error) error {
	header, _ := ctx.Value(responseHeaderKey{}).(http.Header)
	if header == nil || object == nil {
		return mutate()
	}
	before := object.DeepCopyObject()
	if err := mutate(); err != nil {
		return err
	}
	if reflect.DeepEqual(before, object) {
		return nil
	}
	paths := strings.Fields(header.Get(traffic.MutatedHeader))
	for _, change := range fielddiff.Compare(asJSON(before), asJSON(object), fielddiff.Options{}) {
		if path := dottedPath(change.Path); !strings.HasPrefix(path, "metadata.managedFields") {
			paths = append(paths, path)
		}
	}
	if len(paths) > 0 {
		header.Set(traffic.MutatedHeader, joinPaths(paths))
	}
	return nil
}

func asJSON(object runtime.Object) any {
	text, _ := json.Marshal(object) // the write reports an object that cannot be encoded
	return fielddiff.Decode(text)
}

func dottedPath(path fielddiff.Path) string {
	var names []string
	for _, step := range path {
		if step.Item != nil {
			step.Name = strconv.Itoa(step.Item.Position())
		}
		names = append(names, url.PathEscape(step.Name))
	}
	return strings.Join(names, ".")
}

// joinPaths names the parents of fields if there are too many, because clients limit the size of headers.
func joinPaths(paths []string) string {
	const longest = 4096
	for depth := 8; ; depth-- {
		slices.Sort(paths)
		paths = slices.Compact(paths)
		if joined := strings.Join(paths, " "); len(joined) <= longest || depth == 0 {
			return joined[:min(len(joined), longest)]
		}
		for i, path := range paths {
			names := strings.Split(path, ".")
			paths[i] = strings.Join(names[:min(len(names), depth)], ".")
		}
	}
}
