package simulator

import (
	"testing"

	"kuberow/controllers/kubelet"
)

func TestTrivialCommandFromVariable(t *testing.T) {
	for script, want := range map[string]bool{
		"$OPEN && sleep infinity": true,
		"${UNSET:-exit 3}":        true,
		"$SERVER":                 false,
		"$UNSET":                  false,
		"$(cat name)":             false,
		"OPEN=true":               false,
	} {
		config := kubelet.ContainerConfig{
			Command: []string{"sh", "-c", script},
			Env:     []kubelet.EnvVar{{Name: "OPEN", Value: "false"}, {Name: "SERVER", Value: "nginx"}},
		}
		if got := isTrivial(config); got != want {
			t.Errorf("%s: got %t, want %t", script, got, want)
		}
	}
}
