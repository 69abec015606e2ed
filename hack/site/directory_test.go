package main

import (
	"strings"
	"testing"
)

// A copy has the running cluster's address and keys.
func TestCommandsNoticeTheWrongDirectory(t *testing.T) {
	w := servedWorkspace(t)
	_, err := w.run(t.Context(), `mkdir -p old/.kuberow && cp .kuberow/kubeconfig old/.kuberow`)
	check(t, err)
	check(t, copyDatabase(t.Context(), w.dir+"/.kuberow/cluster.db", w.dir+"/old/.kuberow/cluster.db"))
	for _, c := range []struct {
		line           string
		fails, notices bool
	}{
		{"cd old; kuberow kubectl create configmap a", true, true},
		{"cd old; kuberow wire -- kubectl create configmap a", true, true},
		{"cd old; kuberow controllers stop deployment", true, true},
		{"cd old; kuberow fail node/node-1", true, true},
		{"cd old; kuberow sql 'SELECT 1'", false, true},
		{"cd old; kuberow history node/node-1", false, true},
		{"cd old; kuberow kubectl config current-context", false, false},
		{"cd old; kuberow kubectl --kubeconfig .kuberow/kubeconfig get nodes", false, false},
		{"kuberow sql --data-dir old/.kuberow 'SELECT 1'", false, false},
		{"kuberow sql 'SELECT 1'", false, false},
		{"kuberow at 40 -- kuberow kubectl get nodes", false, false},
		{"kuberow wire -- kuberow kubectl get nodes", false, false},
		{"kuberow kubectl create configmap a", false, false},
		{"cd old; rm .kuberow/kubeconfig; kuberow controllers stop deployment", true, false},
	} {
		output, err := w.command(t.Context(), c.line).CombinedOutput()
		if (err != nil) != c.fails || strings.Contains(string(output), "another cluster is using") != c.notices {
			t.Errorf("%+v: got %v: %s", c, err, output)
		}
	}
}
