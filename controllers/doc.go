// Package controllers provides the control loops of kube-controller-manager and the Runner that drives them.
//
// A controller is a function from a View (the cluster at one revision) and the keys that changed to a list of planned
// writes. It needs no informer, work queue or expectations, because a View always includes the controller's own
// earlier writes. Pending keys, backoff and event counts are kept in memory; every object is reconciled after a start.
//
// The framework is in internal/reconcile, and each controller family has its own folder next to it. To read a
// controller, start with internal/replicaset. The scheduler and the kubelet are separate packages.
package controllers
