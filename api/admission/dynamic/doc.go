// Package dynamic asks the webhooks and the policies of a cluster about a write:
// what administrators add to admission while the server runs.
//
// Purpose: k8s.io/apiserver's own dispatchers decide whom a write concerns, call
// webhooks, evaluate CEL and word the refusals. Here is what they need of a cluster: the
// configurations, namespaces, parameters, and a way to what runs behind a Service.
//
// Why this shape: upstream's dispatchers read informers, which lag behind by moments. Here
// the same interfaces stand over a Mirror, which is brought up to date when a write asks:
// a webhook is called for the very next request after its configuration was
// acknowledged. There is no goroutine. Compilers and clients are made when the
// first configuration of their kind exists; before that a write costs one comparison of revisions.
//
// Hardest part: versions. A webhook gets the object in the version that its rules name, and may
// change it; package rest, which hands the request over, converts there and back (its admission.go).
//
// What can be lost: nothing; all is in the store.
package dynamic
