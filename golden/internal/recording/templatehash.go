package recording

import (
	"time"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
)

// LearnTemplateHashes takes the hashes of the cluster's pod templates. A command can print one that no response had,
// as in a pod's host name. It must precede the End of that command.
func (r *Run) LearnTemplateHashes(hashes []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	learner := response{chosen: &r.chosen, at: time.Now()}
	for _, hash := range hashes {
		learner.learnHashOf(hash)
	}
}

// learnTemplateHashes finds the hashes that an object has outside its labels. That also works on the user's own server.
func (r response) learnTemplateHashes(o any, kind string) {
	switch kind {
	case "Deployment":
		for _, condition := range listAt(valueAt(o, "status"), "conditions") {
			r.learnHashesIn(stringAt(condition, "message"))
		}
	case "Event":
		r.learnHashesIn(stringAt(o, "message") + stringAt(o, "note"))
	case "StatefulSet":
		r.learnHashOf(stringAt(o, "status", "currentRevision"))
		r.learnHashOf(stringAt(o, "status", "updateRevision"))
	case "ControllerRevision":
		r.learnHashOf(stringAt(o, "metadata", "name"))
	}
}

// namedReplicaSet matches the Deployment controller's messages.
var namedReplicaSet = lazyregexp.New(`(?:ReplicaSet|replica set) "?([a-z0-9.-]+)`)

func (r response) learnHashesIn(message string) {
	if m := namedReplicaSet().FindStringSubmatch(message); m != nil {
		r.learnHashOf(m[1])
	}
}

func (r response) learnHashOf(name string) {
	r.choose(varying.HashAtEnd(name), "", varying.TemplateHash)
}
