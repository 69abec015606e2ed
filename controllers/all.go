package controllers

import (
	"slices"
	"strings"
	"time"

	"kuberow/controllers/internal/apiserver"
	"kuberow/controllers/internal/auth"
	"kuberow/controllers/internal/autoscaler"
	"kuberow/controllers/internal/daemonset"
	"kuberow/controllers/internal/deployment"
	"kuberow/controllers/internal/disruption"
	"kuberow/controllers/internal/garbagecollector"
	"kuberow/controllers/internal/gateway"
	"kuberow/controllers/internal/ingress"
	"kuberow/controllers/internal/job"
	"kuberow/controllers/internal/join"
	"kuberow/controllers/internal/namespace"
	"kuberow/controllers/internal/node"
	"kuberow/controllers/internal/replicaset"
	"kuberow/controllers/internal/service"
	"kuberow/controllers/internal/statefulset"
	"kuberow/controllers/internal/volume"
	"kuberow/internal/model/addons"
)

// Options are what controllers can be told.
type Options struct {
	Fleet Fleet
	Sign  SignCertificate // of the cluster's CA; nil: requests stay unsigned

	SignToken SignToken // for Secrets; nil: they stay without a token

	CheckTypes CheckTypes // of policies; nil: they get no status

	Autoscaler autoscaler.Config // zero: there are no metrics

	Others OtherServers // nil: there are none

	// NamespaceDelay is how long the objects in a deleted namespace are left alone, so that a client can finish
	// deleting them itself. kube-controller-manager waits 5 seconds. Zero means no delay.
	NamespaceDelay time.Duration

	RemoveVolume RemoveVolume // from the runtime that keeps persistent volumes; nil: there is nothing to remove

	// RealNodes replaces the controllers for virtual nodes and their network with those that stock kubelets need.
	// The other two fields apply only then.
	RealNodes bool
	PodRanges node.PodRanges
	Join      join.Config
}

// All gives the controllers of kube-controller-manager, in the order in which
// RunUntilQuiet runs them. The scheduler and the kubelet are made by their own packages.
func All(o Options) []Controller {
	var standsFor []string
	if strings.HasPrefix(o.Fleet.Info.ContainerRuntimeVersion, addons.SimulatedPrefix) && !o.Fleet.Imported {
		standsFor = volume.LocalProvisioners
	}
	all := []Controller{
		node.NodeFleet(o.Fleet),
		namespace.New(o.Others, o.NamespaceDelay),
		auth.ServiceAccountDefault(),
		auth.ServiceAccountToken(o.SignToken),
		auth.LegacyTokenCleaner(),
		auth.RootCA(),
		deployment.New(),
		replicaset.New(),
		replicaset.ReplicationController(),
		service.EndpointsController(),
		service.EndpointSlice(),
		service.EndpointSliceMirroring(),
		garbagecollector.New(),
		auth.ClusterRoleAggregation(),
		auth.CertificateSigning(o.Sign),
		auth.CertificateApproving(),
		auth.CertificateCleaner(),
		node.NodeLifecycle(o.Fleet),
		node.NodeTTL(),
		node.TaintEviction(),
		node.PodGC(),
		job.New(),
		job.CronJob(),
		job.TTLAfterFinished(),
		namespace.ResourceQuota(),
		statefulset.New(),
		daemonset.New(),
		disruption.New(),
		autoscaler.New(o.Autoscaler),
		volume.VolumeBinder(),
		volume.VolumeProvisioner(o.RemoveVolume, standsFor...),
		volume.EphemeralVolume(),
		volume.ClaimProtection(),
		volume.VolumeProtection(),
		volume.AttributesClassProtection(),
		service.ServiceCIDR(),
		apiserver.PolicyStatus(o.CheckTypes),
		service.LoadBalancer(),
		ingress.New(),
		gateway.New(),
	}
	if !o.RealNodes {
		return all
	}
	virtual := []string{
		"node-fleet", "volume-provisioner-controller", "service-lb-controller",
		"ingress-controller", "gateway-controller",
	}
	return append(slices.DeleteFunc(all, func(c Controller) bool { return slices.Contains(virtual, c.Name) }),
		node.IPAM(o.PodRanges),
		volume.AttachDetach(),
		join.Signer(),
		join.TokenCleaner(),
		join.Kubeadm(o.Join),
		join.KubeProxy(o.Join),
		join.CoreDNS(o.Join),
	)
}
