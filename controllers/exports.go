package controllers

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/controllers/internal/apiserver"
	"kuberow/controllers/internal/auth"
	"kuberow/controllers/internal/namespace"
	"kuberow/controllers/internal/node"
	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/volume"
)

// This file exports what the rest of kuberow needs from the packages under internal, which it cannot import.
// The declarations and their documentation are in those packages.

// Types of package reconcile.
type (
	Controller = reconcile.Controller
	Key        = reconcile.Key
	Object     = reconcile.Object
	View       = reconcile.View
	Outcome    = reconcile.Outcome
	Write      = reconcile.Write
	Event      = reconcile.Event
	Clock      = reconcile.Clock
	KeysFunc   = reconcile.KeysFunc
	Resource   = reconcile.Resource
	Config     = reconcile.Config
	Runner     = reconcile.Runner
)

// Constants of package reconcile.
const (
	Create = reconcile.Create
	Mutate = reconcile.Mutate
	Delete = reconcile.Delete
	Record = reconcile.Record
)

// Resource names of package reconcile. They are copies: assigning to one does not affect the controllers.
var (
	Pods                   = reconcile.Pods
	Nodes                  = reconcile.Nodes
	Services               = reconcile.Services
	ServiceAccounts        = reconcile.ServiceAccounts
	Secrets                = reconcile.Secrets
	PersistentVolumeClaims = reconcile.PersistentVolumeClaims
	StatefulSets           = reconcile.StatefulSets
	DaemonSets             = reconcile.DaemonSets
	ControllerRevisions    = reconcile.ControllerRevisions
	EndpointSlices         = reconcile.EndpointSlices
	ClusterRoles           = reconcile.ClusterRoles
	APIServices            = reconcile.APIServices
)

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

// Fleet is [node.Fleet].
type Fleet = node.Fleet

// FleetNames calls [node.FleetNames].
func FleetNames(n int) []string { return node.FleetNames(n) }

// RemoveVolume is [volume.RemoveVolume].
type RemoveVolume = volume.RemoveVolume

// VolumeDriver is [volume.VolumeDriver].
const VolumeDriver = volume.VolumeDriver

// Types of package auth.
type (
	SignCertificate = auth.SignCertificate
	SignToken       = auth.SignToken
)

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

// OtherServers is [namespace.OtherServers].
type OtherServers = namespace.OtherServers
