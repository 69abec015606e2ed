package controllers

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/controllers/internal/apiserver"
	"kuberow/controllers/internal/auth"
	"kuberow/controllers/internal/autoscaler"
	"kuberow/controllers/internal/daemonset"
	"kuberow/controllers/internal/deployment"
	"kuberow/controllers/internal/disruption"
	"kuberow/controllers/internal/garbagecollector"
	"kuberow/controllers/internal/job"
	"kuberow/controllers/internal/namespace"
	"kuberow/controllers/internal/node"
	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/replicaset"
	"kuberow/controllers/internal/service"
	"kuberow/controllers/internal/statefulset"
	"kuberow/controllers/internal/volume"
)

// This file exposes the public API. The declarations and their documentation are in the packages under internal.

// Types of package reconcile.
type (
	Controller = reconcile.Controller
	Key        = reconcile.Key
	Object     = reconcile.Object
	View       = reconcile.View
	Dependent  = reconcile.Dependent
	Outcome    = reconcile.Outcome
	Write      = reconcile.Write
	Verb       = reconcile.Verb
	Event      = reconcile.Event
	Clock      = reconcile.Clock
	KeysFunc   = reconcile.KeysFunc
	Resource   = reconcile.Resource
	Store      = reconcile.Store
	Config     = reconcile.Config
	Runner     = reconcile.Runner
)

// Constants of package reconcile.
const (
	Create = reconcile.Create
	Update = reconcile.Update
	Mutate = reconcile.Mutate
	Delete = reconcile.Delete
	Record = reconcile.Record
)

// Resource names of package reconcile. They are copies: assigning to one does not affect the controllers.
var (
	Pods                      = reconcile.Pods
	Nodes                     = reconcile.Nodes
	Namespaces                = reconcile.Namespaces
	Services                  = reconcile.Services
	Endpoints                 = reconcile.Endpoints
	ServiceAccounts           = reconcile.ServiceAccounts
	ConfigMaps                = reconcile.ConfigMaps
	Secrets                   = reconcile.Secrets
	ReplicationControllers    = reconcile.ReplicationControllers
	PersistentVolumes         = reconcile.PersistentVolumes
	PersistentVolumeClaims    = reconcile.PersistentVolumeClaims
	ResourceQuotas            = reconcile.ResourceQuotas
	Deployments               = reconcile.Deployments
	ReplicaSets               = reconcile.ReplicaSets
	StatefulSets              = reconcile.StatefulSets
	DaemonSets                = reconcile.DaemonSets
	ControllerRevisions       = reconcile.ControllerRevisions
	Jobs                      = reconcile.Jobs
	CronJobs                  = reconcile.CronJobs
	EndpointSlices            = reconcile.EndpointSlices
	Leases                    = reconcile.Leases
	ClusterRoles              = reconcile.ClusterRoles
	CustomResourceDefinitions = reconcile.CustomResourceDefinitions
	APIServices               = reconcile.APIServices
	FlowSchemas               = reconcile.FlowSchemas
	PriorityLevels            = reconcile.PriorityLevels
	ValidatingPolicies        = reconcile.ValidatingPolicies
	ServiceCIDRs              = reconcile.ServiceCIDRs
	IPAddresses               = reconcile.IPAddresses
	SigningRequests           = reconcile.SigningRequests
	StorageClasses            = reconcile.StorageClasses
	AttributesClasses         = reconcile.AttributesClasses
	CSIDrivers                = reconcile.CSIDrivers
	CSINodes                  = reconcile.CSINodes
	PriorityClasses           = reconcile.PriorityClasses
	PodDisruptionBudgets      = reconcile.PodDisruptionBudgets
	HorizontalPodAutoscalers  = reconcile.HorizontalPodAutoscalers
)

// NodeUser calls [reconcile.NodeUser].
func NodeUser(node string) user.Info { return reconcile.NodeUser(node) }

// ServiceAccount calls [reconcile.ServiceAccount].
func ServiceAccount(name string) user.Info { return reconcile.ServiceAccount(name) }

// NameKey calls [reconcile.NameKey].
func NameKey(obj runtime.Object) Key { return reconcile.NameKey(obj) }

// Reference calls [reconcile.Reference].
func Reference(obj runtime.Object, gvk schema.GroupVersionKind) corev1.ObjectReference {
	return reconcile.Reference(obj, gvk)
}

// NewRunner calls [reconcile.NewRunner].
func NewRunner(cfg Config) (*Runner, error) { return reconcile.NewRunner(cfg) }

// Select calls [reconcile.Select].
func Select(all []Controller, items []string) ([]Controller, error) {
	return reconcile.Select(all, items)
}

// Named calls [reconcile.Named].
func Named(name, controller string) bool { return reconcile.Named(name, controller) }

// Gone calls [reconcile.Gone].
func Gone(err error) bool { return reconcile.Gone(err) }

// There calls [reconcile.There].
func There(err error) bool { return reconcile.There(err) }

// Deployment calls [deployment.New].
func Deployment() Controller { return deployment.New() }

// ReplicaSet calls [replicaset.New].
func ReplicaSet() Controller { return replicaset.New() }

// ReplicationController calls [replicaset.ReplicationController].
func ReplicationController() Controller { return replicaset.ReplicationController() }

// StatefulSet calls [statefulset.New].
func StatefulSet() Controller { return statefulset.New() }

// DaemonSet calls [daemonset.New].
func DaemonSet() Controller { return daemonset.New() }

// Job calls [job.New].
func Job() Controller { return job.New() }

// CronJob calls [job.CronJob].
func CronJob() Controller { return job.CronJob() }

// TTLAfterFinished calls [job.TTLAfterFinished].
func TTLAfterFinished() Controller { return job.TTLAfterFinished() }

// EndpointSlice calls [service.EndpointSlice].
func EndpointSlice() Controller { return service.EndpointSlice() }

// EndpointsController calls [service.EndpointsController].
func EndpointsController() Controller { return service.EndpointsController() }

// EndpointSliceMirroring calls [service.EndpointSliceMirroring].
func EndpointSliceMirroring() Controller { return service.EndpointSliceMirroring() }

// ServiceCIDR calls [service.ServiceCIDR].
func ServiceCIDR() Controller { return service.ServiceCIDR() }

// Fleet is [node.Fleet].
type Fleet = node.Fleet

// NodeLifecycle calls [node.NodeLifecycle].
func NodeLifecycle() Controller { return node.NodeLifecycle(node.Fleet{}) }

// FleetNames calls [node.FleetNames].
func FleetNames(n int) []string { return node.FleetNames(n) }

// NodeFleet calls [node.NodeFleet].
func NodeFleet(f Fleet) Controller { return node.NodeFleet(f) }

// NodeTTL calls [node.NodeTTL].
func NodeTTL() Controller { return node.NodeTTL() }

// PodGC calls [node.PodGC].
func PodGC() Controller { return node.PodGC() }

// TaintEviction calls [node.TaintEviction].
func TaintEviction() Controller { return node.TaintEviction() }

// Types of package volume.
type (
	RemoveVolume = volume.RemoveVolume
	VolumeStock  = volume.VolumeStock
)

// VolumeDriver is [volume.VolumeDriver].
const VolumeDriver = volume.VolumeDriver

// VolumeBinder calls [volume.VolumeBinder].
func VolumeBinder() Controller { return volume.VolumeBinder() }

// EphemeralVolume calls [volume.EphemeralVolume].
func EphemeralVolume() Controller { return volume.EphemeralVolume() }

// ClaimProtection calls [volume.ClaimProtection].
func ClaimProtection() Controller { return volume.ClaimProtection() }

// VolumeProtection calls [volume.VolumeProtection].
func VolumeProtection() Controller { return volume.VolumeProtection() }

// AttributesClassProtection calls [volume.AttributesClassProtection].
func AttributesClassProtection() Controller { return volume.AttributesClassProtection() }

// VolumeProvisioner calls [volume.VolumeProvisioner].
func VolumeProvisioner(remove RemoveVolume) Controller { return volume.VolumeProvisioner(remove) }

// NewVolumeStock calls [volume.NewVolumeStock].
func NewVolumeStock(v View) *VolumeStock { return volume.NewVolumeStock(v) }

// Types of package auth.
type (
	SignCertificate = auth.SignCertificate
	SignToken       = auth.SignToken
)

// ServiceAccountDefault calls [auth.ServiceAccountDefault].
func ServiceAccountDefault() Controller { return auth.ServiceAccountDefault() }

// RootCA calls [auth.RootCA].
func RootCA() Controller { return auth.RootCA() }

// CertificateApproving calls [auth.CertificateApproving].
func CertificateApproving() Controller { return auth.CertificateApproving() }

// CertificateCleaner calls [auth.CertificateCleaner].
func CertificateCleaner() Controller { return auth.CertificateCleaner() }

// CertificateSigning calls [auth.CertificateSigning].
func CertificateSigning(sign SignCertificate) Controller { return auth.CertificateSigning(sign) }

// ClusterRoleAggregation calls [auth.ClusterRoleAggregation].
func ClusterRoleAggregation() Controller { return auth.ClusterRoleAggregation() }

// LegacyTokenCleaner calls [auth.LegacyTokenCleaner].
func LegacyTokenCleaner() Controller { return auth.LegacyTokenCleaner() }

// ServiceAccountToken calls [auth.ServiceAccountToken].
func ServiceAccountToken(sign SignToken) Controller { return auth.ServiceAccountToken(sign) }

// Types of package apiserver.
type (
	Kept           = apiserver.Kept
	CheckAPIServer = apiserver.CheckAPIServer
	CheckTypes     = apiserver.CheckTypes
)

// ServerOwn calls [apiserver.ServerOwn].
func ServerOwn(keep func() []Kept, check CheckAPIServer) []Controller {
	return apiserver.ServerOwn(keep, check)
}

// APIServiceAvailability calls [apiserver.APIServiceAvailability].
func APIServiceAvailability(check CheckAPIServer) Controller {
	return apiserver.APIServiceAvailability(check)
}

// APIServiceRegistration calls [apiserver.APIServiceRegistration].
func APIServiceRegistration() Controller { return apiserver.APIServiceRegistration() }

// DefinitionFinalizer calls [apiserver.DefinitionFinalizer].
func DefinitionFinalizer() Controller { return apiserver.DefinitionFinalizer() }

// DefinitionNames calls [apiserver.DefinitionNames].
func DefinitionNames() Controller { return apiserver.DefinitionNames() }

// FlowSchemaStatus calls [apiserver.FlowSchemaStatus].
func FlowSchemaStatus() Controller { return apiserver.FlowSchemaStatus() }

// Keeper calls [apiserver.Keeper].
func Keeper(keep func() []Kept) Controller { return apiserver.Keeper(keep) }

// PolicyStatus calls [apiserver.PolicyStatus].
func PolicyStatus(check CheckTypes) Controller { return apiserver.PolicyStatus(check) }

// Namespace is namespace-controller; others is nil where there are none.
func Namespace(others OtherServers) reconcile.Controller { return namespace.New(others, 0) }

// OtherServers is [namespace.OtherServers].
type OtherServers = namespace.OtherServers

// ResourceQuota calls [namespace.ResourceQuota].
func ResourceQuota() Controller { return namespace.ResourceQuota() }

// Autoscaler calls [autoscaler.New].
func Autoscaler() Controller { return autoscaler.New(autoscaler.Config{}) }

// Disruption calls [disruption.New].
func Disruption() Controller { return disruption.New() }

// GarbageCollector calls [garbagecollector.New].
func GarbageCollector() Controller { return garbagecollector.New() }
