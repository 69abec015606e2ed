package diagnose

import (
	"encoding/json"
	"strings"
)

// facts are what a rule states for this package, so that no decision depends on the wording of its cause. They are
// entries of the column suspects, because another column would break every rule that users have written.
type facts struct {
	// identity tells a problem from the others that its rule can find for one object. It stays the same for as long
	// as the problem lasts, and for all pods of a workload.
	identity string
	identityFields

	resources string // a text that names the resources that are short, such as cpu
	blames    string // the part of a container that the cause suspects after its first sentence; see alibis
}

// identityFields are the fields of an identity that have a meaning here. It can have any others.
type identityFields struct {
	Container string
	Probe     string // the one that fails: startup, readiness or liveness
	Ended     string // how a container's run ended: memory, start, killed or exit
	Code      int    // of an exit
	Missing   string // the object that has to be created, such as secret/db
	Service   string // the one that cannot be reached
	Silent    string // the component that does not act: kubelet, or a scheduler's name
}

// factsOf reads a row's facts. The rules of users and of earlier releases have none, and are documented to identify
// a problem in the first sentence of its cause.
func factsOf(suspects, cause string) facts {
	var stated struct {
		Identity  json.RawMessage
		Resources string
		Blames    string
	}
	_ = json.Unmarshal([]byte(suspects), &stated) // a user's rule can return anything
	if stated.Identity == nil {
		sentence, _, _ := strings.Cut(cause+" ", ". ")
		return facts{identity: sentence, resources: cause}
	}
	f := facts{identity: string(stated.Identity), resources: stated.Resources, blames: stated.Blames}
	_ = json.Unmarshal(stated.Identity, &f.identityFields)
	return f
}
