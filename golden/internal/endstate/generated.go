package endstate

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"kuberow/internal/base/lazyregexp"
)

// Placeholders for what the server generated.
const (
	assigned  = "<assigned>"
	anyTime   = "<time>"
	clusterCA = "<cluster CA>"
)

const tokenVolume = "kube-api-access-" // the prefix that the ServiceAccount admission plugin uses

var (
	timestamp = lazyregexp.New(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z| ?[+-]\d\d:?\d\d)?`)
	suffix    = lazyregexp.New(`^[bcdfghjklmnpqrstvwxz2456789]{5}$`) // that the server adds to a prefix
)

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

// hasGeneratedName excludes objects that have both a name and a prefix, as the pods of a StatefulSet do.
func (v *Version) hasGeneratedName() bool {
	prefix := v.metadata.GenerateName
	rest, found := strings.CutPrefix(v.metadata.Name, prefix[:min(len(prefix), 58)])
	return prefix != "" && found && suffix().MatchString(rest)
}

// learn ignores decoding errors, because a custom resource may share its name with a built-in one.
func (g *generated) learn(v *Version) {
	for _, text := range v.timestamps {
		setOnce(g.clock, text, fromClock(text, v))
	}
	switch v.resource() {
	case "pods":
		g.learnPod(v)
	case "services":
		g.learnService(v)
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

func (g *generated) learnPod(v *Version) {
	type container struct{ ContainerID string }
	var pod struct {
		Spec struct {
			NodeName string
			Volumes  []struct{ Name string }
		}
		Status struct {
			PodIPs                                                               []struct{ IP string }
			ContainerStatuses, InitContainerStatuses, EphemeralContainerStatuses []container
		}
	}
	_ = json.Unmarshal(v.Value, &pod)
	for _, volume := range pod.Spec.Volumes {
		if rest, found := strings.CutPrefix(volume.Name, tokenVolume); found && suffix().MatchString(rest) {
			g.words[volume.Name] = tokenVolume + "*"
		}
	}
	if pod.Spec.NodeName != "" {
		setOnce(g.scheduled, v.metadata.UID, v.Author == Server || v.Setup)
	}
	byNode := v.Author == Server || v.Setup
	for _, address := range pod.Status.PodIPs {
		g.assign(address.IP, byNode)
	}
	status := pod.Status
	for _, list := range [][]container{
		status.ContainerStatuses, status.InitContainerStatuses, status.EphemeralContainerStatuses,
	} {
		for _, c := range list {
			g.assign(c.ContainerID, byNode)
		}
	}
}

// learnService relies on the allocators running after field management: no manager owns what they fill in.
func (g *generated) learnService(v *Version) {
	var service struct {
		Spec struct {
			ClusterIPs          []string
			HealthCheckNodePort int64
			Ports               []struct {
				Port, NodePort int64
				Protocol       string
			}
		}
		Status struct {
			LoadBalancer struct{ Ingress []struct{ IP string } }
		}
	}
	_ = json.Unmarshal(v.Value, &service)
	for _, address := range service.Spec.ClusterIPs {
		g.assign(address, !v.managed("f:spec", "f:clusterIP") && !v.managed("f:spec", "f:clusterIPs"))
	}
	setOnce(g.nodePorts, service.Spec.HealthCheckNodePort, !v.managed("f:spec", "f:healthCheckNodePort"))
	for _, port := range service.Spec.Ports {
		item := fmt.Sprintf(`k:{"port":%d,"protocol":%q}`, port.Port, port.Protocol)
		setOnce(g.nodePorts, port.NodePort, !v.managed("f:spec", "f:ports", item, "f:nodePort"))
	}
	delete(g.nodePorts, 0)
	delete(g.words, "None")
	for _, ingress := range service.Status.LoadBalancer.Ingress {
		g.assign(ingress.IP, v.Author == Server || v.Setup)
	}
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
