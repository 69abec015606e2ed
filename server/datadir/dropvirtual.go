package datadir

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"kuberow/controllers"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
)

// Nothing in an upstream cluster serves kuberow's virtual nodes, volumes, load balancer or Ingress class. An export
// can omit them, and return the objects that used them to the state in which other controllers take over.

// IsVirtualNode reports whether kuberow's own kubelet registered a Node.
func IsVirtualNode(node *corev1.Node) bool {
	runtime, _, _ := strings.Cut(node.Status.NodeInfo.ContainerRuntimeVersion, "://")
	return (runtime == "simulated" || runtime == "docker") && node.Status.DaemonEndpoints.KubeletEndpoint.Port == 0
}

// virtualObjects names what only kuberow serves.
type virtualObjects struct {
	nodes, classes []string
	ingressIP      string
}

func findVirtual(ctx context.Context, db *sqlx.DB) (v virtualObjects, err error) {
	nodes, err1 := liveObjects[corev1.Node](ctx, db, "/registry/minions/*")
	classes, err2 := liveObjects[storagev1.StorageClass](ctx, db, "/registry/storageclasses/*")
	ranges, err3 := liveObjects[networkingv1.ServiceCIDR](ctx, db, "/registry/servicecidrs/kubernetes")
	for _, node := range nodes {
		if IsVirtualNode(&node) {
			v.nodes = append(v.nodes, node.Name)
		}
	}
	for _, class := range classes {
		if class.Provisioner == controllers.VolumeDriver {
			v.classes = append(v.classes, class.Name)
		}
	}
	if len(ranges) > 0 && len(ranges[0].Spec.CIDRs) > 0 {
		if services, err := netip.ParsePrefix(ranges[0].Spec.CIDRs[0]); err == nil {
			v.ingressIP = netmodel.NewAddresses("", services, netip.Addr{}).Ingress.String()
		}
	}
	return v, errors.Join(err1, err2, err3)
}

func liveObjects[T any](ctx context.Context, db *sqlx.DB, keys string) (all []T, err error) {
	const query = `SELECT json_group_array(json(value)) FROM live JOIN kv USING (id)
		WHERE live.key GLOB ? AND json_valid(value)`
	var text []byte
	if err = db.GetContext(ctx, &text, query, keys); err == nil {
		err = json.Unmarshal(text, &all)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", keys, err)
	}
	return all, nil
}

// drop returns the value to export for a key, or nil to omit it.
func (v virtualObjects) drop(key string, value []byte) ([]byte, error) {
	resource, name, _ := strings.Cut(strings.TrimPrefix(key, "/registry/"), "/")
	switch {
	case resource == "minions" && slices.Contains(v.nodes, name),
		resource == "storageclasses" && slices.Contains(v.classes, name),
		resource == "csidrivers" && name == controllers.VolumeDriver:
		return nil, nil
	case resource == "persistentvolumes":
		return edit(value, func(pv *corev1.PersistentVolume) bool {
			return pv.Spec.CSI == nil || pv.Spec.CSI.Driver != controllers.VolumeDriver
		})
	case resource == "ingressclasses":
		return edit(value, func(c *networkingv1.IngressClass) bool {
			return c.Spec.Controller != build.IngressController
		})
	case resource == build.Gateways.Group:
		return edit(value, withdrawGateway)
	case resource == "pods":
		return edit(value, v.unschedule)
	case resource == "persistentvolumeclaims":
		return edit(value, v.unbind)
	case resource == "ingress":
		return edit(value, func(ing *networkingv1.Ingress) bool {
			ing.Status.LoadBalancer.Ingress = slices.DeleteFunc(ing.Status.LoadBalancer.Ingress,
				func(a networkingv1.IngressLoadBalancerIngress) bool { return a.IP == v.ingressIP })
			return true
		})
	case strings.HasPrefix(key, "/registry/services/specs/"):
		return edit(value, func(svc *corev1.Service) bool {
			svc.Status.LoadBalancer.Ingress = slices.DeleteFunc(svc.Status.LoadBalancer.Ingress,
				func(a corev1.LoadBalancerIngress) bool { return a.IP == svc.Spec.ClusterIP })
			return svc.Labels[build.ProxyNameLabel] != build.GatewayProxy
		})
	}
	return value, nil
}

// edit passes a stored object to change, which returns false to omit it.
func edit[T any](value []byte, change func(*T) bool) ([]byte, error) {
	var obj T
	if err := json.Unmarshal(value, &obj); err != nil || !change(&obj) {
		return nil, err
	}
	return json.Marshal(&obj)
}

// withdrawGateway omits the built-in GatewayClasses, and removes the status of other Gateway API objects. Any other
// controller writes its own again.
func withdrawGateway(obj *unstructured.Unstructured) bool {
	delete(obj.Object, "status")
	controller, _, _ := unstructured.NestedString(obj.Object, "spec", "controllerName")
	return controller != build.GatewayController
}

// unschedule keeps a pod that would otherwise be deleted with its node, even if no controller would replace it.
func (v virtualObjects) unschedule(pod *corev1.Pod) bool {
	finished := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
	if slices.Contains(v.nodes, pod.Spec.NodeName) && !finished {
		pod.Spec.NodeName = ""
		pod.Status = corev1.PodStatus{Phase: corev1.PodPending, QOSClass: pod.Status.QOSClass}
	}
	return true
}

// bindingDomains are the prefixes of the annotations that the scheduler and the volume binder put on a claim.
var bindingDomains = []string{"pv.kubernetes.io", "volume.kubernetes.io", "volume.beta.kubernetes.io"}

// unbind leaves a claim without a class, so that it gets the next default one.
func (v virtualObjects) unbind(claim *corev1.PersistentVolumeClaim) bool {
	class := claim.Spec.StorageClassName
	virtual := claim.Annotations["volume.kubernetes.io/storage-provisioner"] == controllers.VolumeDriver
	awaitsVirtual := claim.Spec.VolumeName == "" && class != nil && slices.Contains(v.classes, *class)
	if virtual || awaitsVirtual {
		claim.Spec.VolumeName = ""
		claim.Spec.StorageClassName = nil
		claim.Status = corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimPending}
		maps.DeleteFunc(claim.Annotations, func(key, _ string) bool {
			domain, _, _ := strings.Cut(key, "/")
			return slices.Contains(bindingDomains, domain)
		})
	}
	return true
}
