// Package scheduler is default-scheduler: it finds a node for each pod that has
// none, and says in Kubernetes' own words why when it finds none.
//
// Why this shape: kube-scheduler keeps a cache of nodes and assumed pods, since what it
// reads lags behind what it wrote. Here each Step reads the cluster as it
// is, gets each node's state from an index (load.go), and places all pods that wait,
// each decision counting for the next. A thousand pods are one Step.
//
// Hardest part: that last sentence. Whatever a decision depends on is counted in cluster.count, or a
// Step breaks its own rules: room, host ports, affinity both ways, spreading, volumes, claims
// for one pod, and the nodes that were promised to pods that wait for others to leave (nominated.go).
//
// What can be lost: nothing; a pod without a node is looked at again after a start.
package scheduler
