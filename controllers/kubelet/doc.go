// Package kubelet runs the pods of this cluster's virtual nodes. README.md is a guide to its files.
//
// A [Kubelet] is one controller whose keys are pods. Step passes each pod to its worker, and writes the status that
// follows from what the worker last found. The worker pulls images and starts and stops containers. Whatever is due
// later, such as the end of a back-off, is a time that Step returns, so a test moves a clock and calls Step.
//
// A pod is deleted in three stages: the worker stops its containers, Step writes the final status and deletes the
// object, and the worker removes the sandbox. After a crash, the API and [Runtime.List] show where to continue.
// Back-off counters and probe results are only in memory, as upstream.
package kubelet
