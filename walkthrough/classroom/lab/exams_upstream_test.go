//go:build linux && nodes

package lab

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Both right answers of each exam run on kuberow and on upstream's control plane, without the tasks that need a node's
// shell. Every command must succeed, every Deployment must roll out, and both must end with the same specs.
func TestExamsOnUpstream(t *testing.T) {
	forEachExam(t, func(t *testing.T, l *Lab) {
		for _, a := range l.answers()[:len(l.Right)] {
			t.Run(a.kind, func(t *testing.T) { compareWithUpstream(t, l, a) })
		}
	})
}

func compareWithUpstream(t *testing.T, l *Lab, a answer) {
	s := sitExam(t, l, "ada")
	u := startUpstream(t, s.desk)
	s.placeFiles(s.desk.Dir(), []string{"setup.yaml"})
	u.eventually("kubectl apply -f setup.yaml") // a pod needs its namespace's service account
	kinds := "deployments,daemonsets,cronjobs,services,ingresses,networkpolicies,hpa,pdb,pvc,roles,rolebindings"
	for _, line := range s.story() {
		if line == "kuberow install gateway-api" {
			must(t, s.desk.WriteFile("crds.yaml", s.output(line+" --print")))
			u.run("kubectl create -f crds.yaml")
			u.eventually("kubectl get gateways,httproutes")
			kinds += ",gateways,httproutes"
		} else if strings.HasPrefix(line, "kubectl") {
			u.run(s.names.Replace(line))
		}
	}
	for _, task := range taskAnswers(a) {
		if strings.Contains(strings.Join(task.lines, "\n"), "kuberow ssh") {
			t.Logf("task %s needs a node's shell", task.number)
			continue
		}
		for _, line := range task.lines {
			line = s.names.Replace(line)
			s.output(line)
			if strings.HasPrefix(line, "kubectl") {
				u.run(line)
			}
		}
	}
	u.awaitDeployments(true)
	list := "kubectl get " + kinds + " -A -o json"
	here := specsOf(t, s.output(list))
	there := specsOf(t, u.run(list))
	if len(here) != len(there) || len(here) == 0 {
		t.Errorf("kuberow has %d objects, and upstream %d", len(here), len(there))
	}
	for _, name := range slices.Sorted(maps.Keys(here)) {
		if here[name] != there[name] {
			t.Errorf("%s differs\nkuberow:  %s\nupstream: %s", name, here[name], there[name])
		}
	}
	t.Logf("compared %d objects", len(here))
}

func (s *sitting) output(line string) string {
	output, status, err := s.desk.Type(s.t.Context(), line)
	if err != nil || status != 0 {
		s.t.Fatalf("%s: %v\n%s", line, err, output)
	}
	return output
}

// specsOf returns the desired state of the exam's objects in a list, without what a cluster allocates.
func specsOf(t *testing.T, text string) map[string]string {
	var list unstructured.UnstructuredList
	must(t, list.UnmarshalJSON([]byte(text)))
	specs := map[string]string{}
	for _, o := range list.Items {
		if o.GetNamespace() == "default" || strings.HasPrefix(o.GetNamespace(), "kube-") || o.GetOwnerReferences() != nil {
			continue
		}
		name := o.GetKind() + " " + o.GetNamespace() + "/" + o.GetName()
		for _, field := range strings.Fields(`metadata status spec.clusterIP spec.clusterIPs spec.healthCheckNodePort
			spec.volumeName spec.template.metadata.annotations`) {
			unstructured.RemoveNestedField(o.Object, strings.Split(field, ".")...)
		}
		if spec, _ := o.Object["spec"].(map[string]any); spec["type"] == "LoadBalancer" {
			for _, port := range spec["ports"].([]any) {
				delete(port.(map[string]any), "nodePort")
			}
		}
		sortVariables(o.Object)
		encoded, err := json.Marshal(o.Object)
		must(t, err)
		specs[name] = string(encoded)
	}
	return specs
}

// sortVariables sorts the environment of a workload's containers, because kubectl set env --from has no fixed order.
func sortVariables(object map[string]any) {
	found, _, _ := unstructured.NestedFieldNoCopy(object, "spec", "template", "spec", "containers")
	containers, _ := found.([]any)
	nameOf := func(variable any) string { return variable.(map[string]any)["name"].(string) }
	for _, c := range containers {
		variables, _ := c.(map[string]any)["env"].([]any)
		slices.SortFunc(variables, func(a, b any) int { return strings.Compare(nameOf(a), nameOf(b)) })
	}
}
