package drill

import (
	"cmp"
	"crypto/sha256"
	_ "embed"
	"encoding/binary"
	"fmt"
	"slices"

	"sigs.k8s.io/yaml"
)

// MaxFaults is the largest number of faults in a drill.
const MaxFaults = 3

//go:embed faults.yaml
var faultsYAML []byte

//go:embed admin.yaml
var adminYAML []byte

// A fault is one way to break the shop. It has Set, Create or Run.
type fault struct {
	Name    string
	Topic   string         // a drill has at most one fault per topic
	Objects []ref          // the objects to write
	Set     map[string]any // new values, by JSON pointer
	Create  map[string]any // the body of a new object
	Restart string         // the Deployment whose pods are affected only once they are replaced
	Related []ref          // other objects, or whole kinds, in which a student could fix it
	Hints   []string
	Cause   string
	Fix     string // a command

	Namespace string // of the objects, if it is not default
	Node, Run string // a script, and where to run it
	Until     string // a query that returns a row once the script has had its effect
}

// loadFaults returns the faults of one level. The levels share none, so adding to one leaves the other's seeds alone.
func loadFaults(admin bool) (all []fault, err error) {
	text := faultsYAML
	if admin {
		text = adminYAML
	}
	if err := yaml.UnmarshalStrict(text, &all); err != nil {
		return nil, fmt.Errorf("read the drill's faults: %w", err)
	}
	return all, nil
}

// choose returns count faults, in their original order. If count is 0, the seed decides that too.
// Ranking by hash gives the same result on every platform and Go version.
func choose(all []fault, seed string, count int) []fault {
	hash := func(name string) uint64 {
		sum := sha256.Sum256([]byte(seed + "/" + name))
		return binary.BigEndian.Uint64(sum[:])
	}
	count = cmp.Or(count, 1+int(hash("count")%MaxFaults))
	ranked := slices.Clone(all)
	slices.SortFunc(ranked, func(a, b fault) int { return cmp.Compare(hash(a.Name), hash(b.Name)) })
	byTopic := map[string]string{}
	for _, f := range ranked {
		if len(byTopic) < count && byTopic[f.Topic] == "" {
			byTopic[f.Topic] = f.Name
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(f fault) bool { return byTopic[f.Topic] != f.Name })
}

// solution returns the commands that repair the fault.
func (f fault) solution() []string {
	switch {
	case f.Restart == "" || f.Node != "": // the latter leave no pods to replace
		return []string{f.Fix}
	case f.Topic == "Admission": // any ReplicaSet may have been rejected since, and be backing off
		return []string{f.Fix, "kubectl rollout restart deployment"}
	}
	return []string{f.Fix, "kubectl rollout restart deployment/" + f.Restart}
}
