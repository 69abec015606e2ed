package drill

import (
	"strings"
	"testing"

	"kuberow/internal/base/screen"
)

func configMap(value string) []byte {
	return []byte(`{"kind": "ConfigMap", "metadata": {"name": "c"}, "data": {"k": "` + value + `"}}`)
}

func TestUndoneExperimentsAreNotChanges(t *testing.T) {
	if got := netChanges(configMap("a"), []write{{Value: configMap("b")}, {Value: configMap("a")}}); got != nil {
		t.Errorf("edited and restored: %v", got)
	}
	if got := netChanges(nil, []write{{Value: configMap("a")}, {}}); got != nil {
		t.Errorf("created and deleted: %v", got)
	}
}

func TestReviewFitsAnyValue(t *testing.T) {
	for _, value := range []string{strings.Repeat("x", 500), strings.Repeat("茶", 99), `\u001b[31m\n\f`, ""} {
		changes := netChanges(configMap("a"), []write{{Revision: 7, Value: configMap(value)}})
		d := drill{incidents: []*incident{{changes: changes}}}
		for _, columns := range []int{minWidth, 61, maxWidth} {
			review := d.review(screen.Screen{Width: columns}, changes)
			wantText(t, review, "rev 7")
			for line := range strings.SplitSeq(review, "\n") {
				if screen.Columns(line) > columns || strings.ContainsAny(line, "\x1b\f") {
					t.Errorf("at %d columns: %q", columns, line)
				}
			}
		}
	}
}

func TestReviewMentionsLostProtection(t *testing.T) {
	policy := []byte(`{"kind": "NetworkPolicy", "metadata": {"name": "catalog"}}`)
	wantText(t, new(drill).review(screen.Screen{}, netChanges(policy, []write{{}})), "You deleted the NetworkPolicy")
}
