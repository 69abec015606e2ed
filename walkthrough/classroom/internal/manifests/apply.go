package manifests

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/api/simulate"
)

// A Client applies plans. Unlike kubectl, it costs no process, and ties each error to its object.
type Client struct {
	*kubernetes.Clientset
	Findings   []Finding
	Rejections []Object
	Applied    []Object

	dynamic      *dynamic.DynamicClient
	resources    map[schema.GroupVersionKind]metav1.APIResource
	foreignNodes []string // see moveVolume
}

// NewClient connects to the cluster of a kubeconfig.
func NewClient(kubeconfig string) (*Client, error) {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, err
	}
	config.QPS = -1
	config.UserAgent = "kuberow-grader"
	config.WarningHandler = rest.NoWarnings{}
	c := &Client{resources: map[schema.GroupVersionKind]metav1.APIResource{}}
	if c.Clientset, err = kubernetes.NewForConfig(config); err != nil {
		return nil, err
	}
	c.dynamic, err = dynamic.NewForConfig(config)
	return c, err
}

func (c *Client) report(kind, subject, message string) {
	c.Findings = append(c.Findings, NewFinding(kind, subject, message))
}

// unreachable tells a failure of the grader from the rejection of an object.
func unreachable(err error) bool {
	_, is := errors.AsType[*url.Error](err)
	return is
}

// CreateNamespaces creates those that a plan uses without defining them. Students often create them by hand.
func (c *Client) CreateNamespaces(ctx context.Context, p Plan) error {
	seen := map[string]bool{"": true, metav1.NamespaceDefault: true}
	for _, o := range slices.Concat(p...) { // namespaces come first
		if o.GetKind() == "Namespace" {
			seen[o.GetName()] = true
		}
		name := o.GetNamespace()
		if seen[name] {
			continue
		}
		seen[name] = true
		namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}
		_, err := c.CoreV1().Namespaces().Create(ctx, namespace, metav1.CreateOptions{})
		if unreachable(err) {
			return err
		}
		if err == nil { // otherwise it exists, or its objects will be rejected
			c.report(Assumed, "Namespace "+name, "no manifest defines it, so it was created first")
		}
	}
	return nil
}

// Apply applies a plan. An object that is rejected becomes a finding, not an error.
func (c *Client) Apply(ctx context.Context, p Plan) error {
	for _, definitions := range p {
		if err := c.applyFirst(ctx, definitions); err != nil {
			return err
		}
	}
	return nil
}

// applyFirst applies the first valid definition of an object. It checks all of them before that, while none of them
// holds the name, port or quota that another needs.
func (c *Client) applyFirst(ctx context.Context, definitions []Object) (err error) {
	if len(definitions) > 1 {
		if definitions, err = c.accepted(ctx, definitions, []string{metav1.DryRunAll}); err != nil {
			return err
		}
	}
	if len(definitions) > 1 {
		var files []string
		for _, o := range definitions {
			files = append(files, o.File)
		}
		slices.Sort(files)
		c.report(Conflict, definitions[0].Ref(), fmt.Sprintf("%d different definitions, in %s; graded with that in %s",
			len(files), strings.Join(slices.Compact(files), ", "), definitions[0].File))
	}
	applied, err := c.accepted(ctx, definitions[:min(1, len(definitions))], nil)
	c.Applied = append(c.Applied, applied...)
	return err
}

// accepted writes definitions, and reports those that the server rejects.
func (c *Client) accepted(ctx context.Context, definitions []Object, dryRun []string) (valid []Object, err error) {
	for _, o := range definitions {
		switch err := c.write(ctx, o, dryRun); {
		case err == nil:
			valid = append(valid, o)
		case unreachable(err):
			return nil, err
		default:
			c.Findings = append(c.Findings, o.explain(err)...)
			if !apierrors.IsForbidden(err) { // which depends on the other objects, such as a quota
				c.Rejections = append(c.Rejections, o)
			}
		}
	}
	return valid, nil
}

// write creates an object, or merges it into one that the cluster or the lab's setup has.
func (c *Client) write(ctx context.Context, o Object, dryRun []string) error {
	text := o.canonical()
	if strings.Contains(text, simulate.Prefix) {
		return errors.New("the annotations " + simulate.Prefix + "* are not allowed in a submission")
	}
	if removal := o.removal(); removal != "" {
		return o.mistakeAt("apiVersion", "it has the API version "+removal)
	}
	kind := o.GroupVersionKind()
	resource, err := c.resourceOf(kind)
	if errors.Is(err, errUnknownKind) {
		return o.unknownKind()
	} else if err != nil {
		return err
	}
	if err := o.checkMetadata(text); err != nil {
		return err
	}
	object := o.DeepCopy()
	if !resource.Namespaced {
		object.SetNamespace("")
	}
	if o.GetKind() == "PersistentVolume" && dryRun == nil {
		c.moveVolume(ctx, Object{Unstructured: object})
	}
	client := c.dynamic.Resource(kind.GroupVersion().WithResource(resource.Name)).Namespace(object.GetNamespace())
	const strict = metav1.FieldValidationStrict // kubectl's default
	if _, err := client.Get(ctx, o.GetName(), metav1.GetOptions{}); err != nil {
		_, err := client.Create(ctx, object, metav1.CreateOptions{FieldValidation: strict, DryRun: dryRun})
		return err
	}
	merge := types.MergePatchType
	if scheme.Scheme.Recognizes(kind) {
		merge = types.StrategicMergePatchType
	}
	options := metav1.PatchOptions{FieldValidation: strict, DryRun: dryRun}
	_, err = client.Patch(ctx, o.GetName(), merge, []byte(text), options)
	return err
}

// checkMetadata rejects what kubectl does before it sends a request. Such an object may have no valid URL, so the
// server's error would be about the HTTP method.
func (o Object) checkMetadata(text string) error {
	var object metav1.PartialObjectMetadata
	if err := json.Unmarshal([]byte(text), &object); err != nil {
		return err
	}
	if object.Name == "" && object.GenerateName == "" {
		return o.mistakeAt("metadata.name", "resource name may not be empty (metadata.name is not set)")
	}
	return nil
}

var errUnknownKind = errors.New("unknown kind")

func (c *Client) resourceOf(kind schema.GroupVersionKind) (metav1.APIResource, error) {
	if resource, found := c.resources[kind]; found {
		return resource, nil
	}
	list, err := c.Discovery().ServerResourcesForGroupVersion(kind.GroupVersion().String())
	if unreachable(err) {
		return metav1.APIResource{}, err
	}
	if err == nil {
		for _, resource := range list.APIResources {
			if resource.Kind == kind.Kind && !strings.Contains(resource.Name, "/") {
				c.resources[kind] = resource
				return resource, nil
			}
		}
	}
	return metav1.APIResource{}, errUnknownKind
}
