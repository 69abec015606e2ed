package kubectl

import (
	"context"
	"fmt"
	"net/url"
	"strings"

	"github.com/spf13/cobra"
	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/kubectl/pkg/cmd/portforward"
	cmdutil "k8s.io/kubectl/pkg/cmd/util"

	"kuberow/internal/model/nodeos"
)

// runPortForward lets kubectl choose the pod and its ports, but listens on the node instead of the host.
func (k *invocation) runPortForward(c *cobra.Command, args []string) error {
	options := portforward.NewDefaultPortForwardOptions(k.streams)
	options.PortForwarder = k
	if err := options.Complete(cmdutil.NewFactory(cmdutil.NewMatchVersionFlags(k.config)), c, args); err != nil {
		return err
	}
	if err := options.Validate(); err != nil {
		return err
	}
	return options.RunPortForwardContext(c.Context())
}

// ForwardPorts forwards until the process is killed.
func (k *invocation) ForwardPorts(_ string, _ *url.URL, options portforward.PortForwardOptions) error {
	ctx := context.Background()
	if err := authorizeForwarding(ctx, options); err != nil {
		return err
	}
	pod, err := options.PodClient.Pods(options.Namespace).Get(ctx, options.PodName, metav1.GetOptions{})
	if err != nil {
		return err
	}
	call := nodeos.Call{Operation: nodeos.Forward, Name: pod.Status.PodIP}
	for _, ports := range options.Ports {
		if !strings.Contains(ports, ":") {
			ports += ":" + ports
		}
		call.Args = append(call.Args, ports)
	}
	if _, err := k.Call(call); err != nil {
		return err
	}
	<-options.StopChannel
	return nil
}

// authorizeForwarding is needed because the connections do not pass through the API server.
func authorizeForwarding(ctx context.Context, options portforward.PortForwardOptions) error {
	client, err := kubernetes.NewForConfig(options.Config)
	if err != nil {
		return err
	}
	review := &authorizationv1.SelfSubjectAccessReview{}
	review.Spec.ResourceAttributes = &authorizationv1.ResourceAttributes{
		Verb: "create", Resource: "pods", Subresource: "portforward",
		Namespace: options.Namespace, Name: options.PodName,
	}
	review, err = client.AuthorizationV1().SelfSubjectAccessReviews().Create(ctx, review, metav1.CreateOptions{})
	if err == nil && !review.Status.Allowed {
		return fmt.Errorf(`pods %q is forbidden: cannot create resource "pods/portforward"`, options.PodName)
	}
	return err
}
