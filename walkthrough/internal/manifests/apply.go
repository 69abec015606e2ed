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
	Findings []Finding
	Gaps     []string // as in Set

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
	c.Findings = append(c.Findings, newFinding(kind, subject, message))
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
		applied, err := c.applyFirst(ctx, definitions)
		if err != nil {
			return err
		}
		if len(definitions) == 1 {
			continue
		}
		var files []string
		for _, o := range definitions {
			files = append(files, o.File)
		}
		slices.Sort(files)
		message := fmt.Sprintf("%d different definitions, in %s", len(files), strings.Join(slices.Compact(files), ", "))
		if applied != "" {
			message += "; graded with that in " + applied
		}
		c.report(Conflict, definitions[0].ref(), message)
	}
	return nil
}

// applyFirst returns the file of the definition that the server accepted, if any.
func (c *Client) applyFirst(ctx context.Context, definitions []Object) (file string, err error) {
	for _, o := range definitions {
		var dryRun []string
		if file != "" { // only to report its errors
			dryRun = []string{metav1.DryRunAll}
		}
		switch err := c.write(ctx, o, dryRun); {
		case unreachable(err):
			return "", err
		case err == nil && file == "":
			file = o.File
		case err != nil && (file == "" || isOwnFault(err)):
			c.report(Rejected, o.File, o.ref()+": "+err.Error())
			if o.GetKind() == "Secret" && hasPlaceholder(o) || strings.Contains(err.Error(), "${") {
				c.Gaps = append(c.Gaps, o.File+" has placeholders, and was rejected")
			}
		}
	}
	return file, nil
}

// isOwnFault excludes the errors that another definition of the object causes by holding its name, port or quota.
func isOwnFault(err error) bool {
	taken := apierrors.IsAlreadyExists(err) || strings.Contains(err.Error(), "already allocated")
	return !taken && !apierrors.IsForbidden(err)
}

func hasPlaceholder(secret Object) bool {
	for _, value := range field[map[string]any](secret.Object, "data") {
		if namePlaceholder.MatchString(fmt.Sprint(value)) {
			return true
		}
	}
	return false
}

// write creates an object, or merges it into one that the cluster or the lab's setup has.
func (c *Client) write(ctx context.Context, o Object, dryRun []string) error {
	text := o.canonical()
	if strings.Contains(text, simulate.Prefix) {
		return errors.New("the annotations " + simulate.Prefix + "* are not allowed in a submission")
	}
	kind := o.GroupVersionKind()
	resource, err := c.resourceOf(kind)
	if err != nil {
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
	if _, err := client.Get(ctx, o.GetName(), metav1.GetOptions{}); err != nil || dryRun != nil {
		_, err := client.Create(ctx, object, metav1.CreateOptions{FieldValidation: strict, DryRun: dryRun})
		return err
	}
	merge := types.MergePatchType
	if scheme.Scheme.Recognizes(kind) {
		merge = types.StrategicMergePatchType
	}
	_, err = client.Patch(ctx, o.GetName(), merge, []byte(text), metav1.PatchOptions{FieldValidation: strict})
	return err
}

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
	return metav1.APIResource{}, fmt.Errorf("no matches for kind %q in version %q", kind.Kind, kind.GroupVersion())
}
