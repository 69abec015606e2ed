package endstate

import (
	"slices"
	"testing"
)

func TestDisruptions(t *testing.T) {
	old := []string{
		`setup deployments/n/op {"spec": {"template": {"image": "op:1"}}}`,
		`setup configmaps/n/obsolete {}`,
		`operator deployments/n/web {"spec": {"replicas": 1, "template": {"image": "web:1"}}}`,
		`operator secrets/n/password {}`,
		`server pods/n/web-1 {}`,
	}
	for name, c := range map[string]struct{ writes, want []string }{
		"what the manifests and controllers do": {writes: []string{
			`script deployments/n/op {"spec": {"template": {"image": "op:2"}}}`,
			`script configmaps/n/obsolete`,
			`server pods/n/web-1`,
		}},
		"other changes": {writes: []string{
			`operator deployments/n/web {"spec": {"replicas": 2, "template": {"image": "web:1"}}}`,
			`operator configmaps/n/new {}`,
		}},
		"a rollout": {
			[]string{`operator deployments/n/web {"spec": {"replicas": 2, "template": {"image": "web:2"}}}`},
			[]string{
				"deployments/n/web spec.template: its pods were rolled",
				`deployments/n/web spec.template.image: "web:2" instead of "web:1"`,
			},
		},
		"a rollout that is undone": {
			[]string{`operator deployments/n/web {"spec": {"template": {"image": "web:2"}}}`, old[2]},
			[]string{"deployments/n/web spec.template: its pods were rolled"},
		},
		"deletions": {
			[]string{`server deployments/n/web`, `operator secrets/n/password`, old[3], `operator pods/n/web-1`},
			[]string{
				"deployments/n/web: deleted", "secrets/n/password: deleted and created again", "pods/n/web-1: deleted",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			after := play(t, slices.Concat(old, c.writes)...)
			wantLines(t, referenceOf(t, old...).Disruptions(play(t, old...), after), c.want...)
		})
	}
}
