package rest_test

import (
	"net/http"
	"strings"
	"testing"
)

// Kubernetes 1.37 gave httpGet.protocol no default, and let an init container's limit exceed the pod's.
func TestAPodThatPredatesADefaultAndARuleCanBeUpdated(t *testing.T) {
	const (
		key  = "/registry/pods/default/p"
		path = inDefault + "pods/p"
	)
	s := startRaw(t)
	s.expect("POST "+inDefault+"serviceaccounts", `{"metadata": {"name": "default"}}`, http.StatusCreated)
	const pod = `{"metadata": {"name": "p"}, "spec": {"resources": {"limits": {"cpu": "2"}},
		"initContainers": [{"name": "i", "image": "i", "resources": {"requests": {"cpu": "1"}, "limits": {"cpu": "1500m"}}}],
		"containers": [{"name": "c", "image": "i", "livenessProbe": {"httpGet": {"port": 80}}}]}}`
	s.expect("POST "+inDefault+"pods", strings.Replace(pod, "1500m", "3", 1), http.StatusUnprocessableEntity, "pod limits of 2")
	s.expect("POST "+inDefault+"pods", pod, http.StatusCreated, `"protocol":"HTTP1"`)
	s.put(key, []byte(strings.NewReplacer(`,"protocol":"HTTP1"`, "", "1500m", "3").Replace(string(storedAt(t, s.Store, key).Value))))

	earlier := s.expect("GET "+path, "", http.StatusOK, `"cpu":"3"`)
	if strings.Contains(earlier, "HTTP1") {
		t.Fatalf("the pod still has a protocol: %s", earlier)
	}
	labelled := strings.Replace(earlier, `"name":"p"`, `"name":"p","labels":{"a":"b"}`, 1)
	s.expect("PUT "+path, labelled, http.StatusOK, `"labels":{"a":"b"}`, `"generation":1`, `"protocol":"HTTP1"`)
}
