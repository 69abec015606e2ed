// Package watch is kuberow watch: the watch of Kubernetes, one line an event.
//
// Purpose: what every controller and kubectl get -w live on can be seen as it is, from any revision that is kept. Why this
// shape: the events come from the API, as any client gets them, since the file has rows and no events; what changed is
// looked up in the file, where the row of each event has its forerunner. The hardest part: the end of a watch, which is no
// end. A server ends each after some minutes, and a client goes on where it was; so does this one. What can be
// lost: nothing but what compaction took, and then the answer says so.
package watch
