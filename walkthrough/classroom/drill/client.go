package drill

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/yaml"

	"kuberow/server"
)

//go:embed shop.yaml
var shopYAML string

// A ref names an object as Kind/name, or a whole kind as Kind.
type ref string

func (r ref) split() (kind, name string) {
	kind, name, _ = strings.Cut(string(r), "/")
	return kind, name
}

func (r ref) includes(object ref) bool {
	kind, _ := object.split()
	return r == object || r == ref(kind)
}

// collection returns the API path of one of the kinds that drills write.
func collection(namespace, kind string) string {
	resource, _ := meta.UnsafeGuessKindToResource(schema.GroupVersionKind{Kind: kind})
	prefix := "/api/v1"
	switch kind {
	case "Node", "Namespace":
		return path.Join(prefix, resource.Resource)
	case "Deployment":
		prefix = "/apis/apps/v1"
	case "Ingress", "NetworkPolicy":
		prefix = "/apis/networking.k8s.io/v1"
	case "Role", "RoleBinding":
		prefix = "/apis/rbac.authorization.k8s.io/v1"
	}
	return path.Join(prefix, "namespaces", cmp.Or(namespace, metav1.NamespaceDefault), resource.Resource)
}

// client makes the drill's own API requests. It does not run kubectl, whose writes the history attributes to "you".
type client struct {
	api    *rest.RESTClient
	config *rest.Config
}

func newClient(kubeconfig string) (client, error) {
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(
		&clientcmd.ClientConfigLoadingRules{ExplicitPath: kubeconfig},
		&clientcmd.ConfigOverrides{CurrentContext: server.KubeconfigCluster}, // the student may have chosen another
	).ClientConfig()
	if err != nil {
		return client{}, fmt.Errorf("read %s: %w", kubeconfig, err)
	}
	config.UserAgent = "drill"
	config.QPS = -1
	config.WarningHandler = rest.NoWarnings{} // a warning would reveal the fault
	config.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
	api, err := rest.UnversionedRESTClientFor(config)
	return client{api, config}, err
}

func (c client) installShop(ctx context.Context) error {
	for manifest := range strings.SplitSeq(shopYAML, "\n---") {
		var header metav1.TypeMeta
		if err := yaml.Unmarshal([]byte(manifest), &header); err != nil {
			return err
		}
		request := c.api.Post().AbsPath(collection("", header.Kind)).SetHeader("Content-Type", "application/yaml")
		if err := request.Body([]byte(manifest)).Do(ctx).Error(); err != nil {
			return err
		}
	}
	return nil
}

// inject writes a fault to one of its objects.
func (c client) inject(ctx context.Context, f fault, object ref) error {
	kind, name := object.split()
	url := collection(f.Namespace, kind)
	if f.Create != nil {
		body := maps.Clone(f.Create)
		body["metadata"] = metav1.ObjectMeta{Name: name}
		return send(ctx, c.api.Post().AbsPath(url).SetHeader("Content-Type", "application/json"), body)
	}
	var patch []map[string]any
	for _, pointer := range slices.Sorted(maps.Keys(f.Set)) {
		patch = append(patch, map[string]any{"op": "add", "path": pointer, "value": f.Set[pointer]})
	}
	return send(ctx, c.api.Patch(types.JSONPatchType).AbsPath(url, name), patch)
}

func send(ctx context.Context, request *rest.Request, body any) error {
	data, err := json.Marshal(body)
	if err != nil {
		return err
	}
	return request.Param("fieldValidation", "Strict").Body(data).Do(ctx).Error()
}

func (c client) deletePods(ctx context.Context, app string) error {
	return c.api.Delete().AbsPath(collection("", "Pod")).Param("labelSelector", "app="+app).Do(ctx).Error()
}
