package endstate

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"kuberow/internal/base/lazyregexp"

	kjson "k8s.io/apimachinery/pkg/util/json"

	"kuberow/golden/internal/varying"
)

// Placeholders for what the server generated.
const (
	assigned  = "<assigned>"
	anyTime   = "<time>"
	clusterCA = "<cluster CA>"
)

var timestamp = lazyregexp.New(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z| ?[+-]\d\d:?\d\d)?`)

// generated holds the values that the server or the clock produced in one run. The first write that contains a value
// decides where it came from; later ones only copy it.
type generated struct {
	words     map[string]string // placeholders, or "" for a value that a client chose
	nodePorts map[int64]bool
	nodes     map[string]string // placeholders for their names and addresses
	scheduled map[string]bool   // by the UID of a pod: whether the scheduler chose its node
	clock     map[string]bool   // by timestamp: whether it depends on when the test runs
	tokens    map[string]string // the UID of the Secret that each was signed for, or "" if a client chose it
}

func newGenerated() *generated {
	return &generated{
		words: map[string]string{}, nodePorts: map[int64]bool{}, nodes: map[string]string{},
		scheduled: map[string]bool{}, clock: map[string]bool{}, tokens: map[string]string{},
	}
}

func setOnce[K comparable, V any](m map[K]V, key K, value V) {
	if _, known := m[key]; !known {
		m[key] = value
	}
}

func (v *Version) hasGeneratedName() bool {
	return varying.IsGeneratedName(v.metadata.Name, v.metadata.GenerateName)
}

// learn ignores decoding errors, because a custom resource may share its name with a built-in one.
func (g *generated) learn(v *Version) {
	for _, text := range v.timestamps {
		setOnce(g.clock, text, fromClock(text, v))
	}
	switch v.resource() {
	case "pods", "services":
		g.learnAssigned(v)
	case "nodes":
		g.learnNode(v)
	case "secrets":
		g.learnSecret(v)
	case "configmaps":
		g.learnCA(v)
	case "replicasets", "controllerrevisions":
		g.learnTemplateHash(v)
	}
}

// fromClock reports whether a timestamp must be assumed to derive from the time of its write. An operator computes
// expiry dates far ahead, whereas a distant date in a manifest is a constant.
func fromClock(text string, v *Version) bool {
	const day = 24 * time.Hour
	date, err := time.Parse(time.DateOnly, text[:len(time.DateOnly)])
	if err != nil {
		return false
	}
	age := v.At.Sub(date)
	if v.Author == Script {
		return age.Abs() < 3*day
	}
	return age < 366*day
}

func (g *generated) assign(value string, byServer bool) {
	if byServer {
		setOnce(g.words, value, assigned)
	} else {
		setOnce(g.words, value, "")
	}
}

// learnAssigned relies on the allocators running after field management: no manager owns what they fill in.
func (g *generated) learnAssigned(v *Version) {
	var object map[string]any
	_ = kjson.Unmarshal(v.Value, &object)
	byServer := v.Author == Server || v.Setup
	for _, found := range varying.FindAssigned(object) {
		switch found.Role {
		case varying.TokenVolume:
			g.words[found.Value] = varying.TokenVolumePrefix + "*"
		case varying.NodeName:
			setOnce(g.scheduled, v.metadata.UID, byServer)
		case varying.ContainerID:
			g.assign(found.Value, byServer)
		case varying.Address: // learnNode finds those of nodes
			if found.Parent == "podIPs" || found.Parent == "ingress" {
				g.assign(found.Value, byServer)
			}
		case varying.ClusterIP:
			g.assign(found.Value, !v.managed("f:spec", "f:clusterIP") && !v.managed("f:spec", "f:clusterIPs"))
		case varying.NodePort:
			path := []string{"f:spec", "f:" + found.Field}
			if found.Parent == "ports" {
				item := fmt.Sprintf(`k:{"port":%v,"protocol":%q}`, found.Holder["port"], found.Holder["protocol"])
				path = slices.Insert(path, 1, "f:ports", item)
			}
			port, _ := found.Holder[found.Field].(int64)
			setOnce(g.nodePorts, port, !v.managed(path...))
		}
	}
	delete(g.nodePorts, 0)
}

// managed reports whether a client has set the field at a path of managedFields.
func (v *Version) managed(path ...string) bool {
	var entries []struct{ FieldsV1 map[string]any }
	_ = json.Unmarshal(v.ManagedFields, &entries) // empty if there are none
	for _, entry := range entries {
		fields := entry.FieldsV1
		for _, step := range path {
			fields, _ = fields[step].(map[string]any)
		}
		if fields != nil {
			return true
		}
	}
	return false
}

func (g *generated) learnNode(v *Version) {
	var node struct {
		Status struct{ Addresses []struct{ Address string } }
	}
	_ = json.Unmarshal(v.Value, &node)
	g.nodes[v.metadata.Name] = assigned
	for _, address := range node.Status.Addresses {
		g.nodes[address.Address] = assigned
	}
}

// learnCA finds the certificate, which is the same in all runs of a test but not in the next test.
func (g *generated) learnCA(v *Version) {
	if v.metadata.Name != "kube-root-ca.crt" || v.Author != Server {
		return
	}
	var configMap struct{ Data map[string]string }
	_ = json.Unmarshal(v.Value, &configMap)
	certificate := configMap.Data["ca.crt"]
	g.words[certificate] = clusterCA
	g.words[base64.StdEncoding.EncodeToString([]byte(certificate))] = clusterCA
}
