package scheduler

import (
	"encoding/json"
	"strings"
)

// What each node said of a pod. kube-scheduler tells people only how many refused for which reason, and of a pod that found a
// node nothing; the rest is in its log, at verbosity 10. Here it goes with the event, and the view verdicts has it as rows.

// heardKey is the annotation: a JSON object, by the node's name. A text is why the node cannot take the pod, a number its score among those that can, and
// null stands for the only one that can.
const heardKey = "kuberow.dev/verdicts"

// mostHeard is how many nodes a cluster may have for it: of more nobody would read the rows, and each pod would pay for them.
const mostHeard = 10

// hear puts the answers together; scores belong to fit.
func (c *cluster) hear(verdicts []*verdict, fit []*nodeState, scores []float64) map[string]string {
	if len(c.nodes) > mostHeard {
		return nil
	}
	heard := make(map[string]any, len(c.nodes))
	for i, no := range verdicts {
		if no != nil {
			heard[c.nodes[i].node.Name] = strings.Join(no.reasons, ", ")
		}
	}
	for i, n := range fit {
		heard[n.node.Name] = nil
		if len(scores) > 0 {
			heard[n.node.Name] = int(scores[i])
		}
	}
	text, err := json.Marshal(heard)
	if err != nil { // cannot be: texts and numbers
		return nil
	}
	return map[string]string{heardKey: string(text)}
}
