// Package modeltest builds network models from YAML for tests.
package modeltest

import (
	"encoding/json"
	"errors"
	"net/netip"
	"testing"

	"sigs.k8s.io/yaml"

	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
)

// Parse decodes the fields of build.Objects. The model has been through JSON, like the one that the agent receives.
func Parse(t testing.TB, text string) (model *netmodel.Model, objects build.Objects) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(text), &objects); err != nil {
		t.Fatal(err)
	}
	services := netip.MustParsePrefix("10.96.0.0/16")
	node := netip.MustParseAddr("10.112.0.1")
	encoded, err := json.Marshal(build.Model(netmodel.NewAddresses("cluster.local", services, node), objects))
	if err := errors.Join(err, json.Unmarshal(encoded, &model)); err != nil {
		t.Fatal(err)
	}
	return model, objects
}
