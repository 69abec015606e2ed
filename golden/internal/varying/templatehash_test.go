package varying

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	k8srand "k8s.io/apimachinery/pkg/util/rand"
)

// The hashes come from upstream's encoder.
func TestStoredHashesAreMaskedOnlyWhereTheRunHasOne(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		hash := k8srand.SafeEncodeString(fmt.Sprint(random.Uint32()))
		if got := HashAtEnd("a.b-2-" + hash); got != hash {
			t.Errorf("got %q, want %q", got, hash)
		}
		for _, c := range []struct{ stored, current, want string }{
			{`ReplicaSet "web-H" is up`, `ReplicaSet "web-<hash>" is up`, `ReplicaSet "web-<hash>" is up`},
			{"pod/web-H-<varies>, H", "pod/web-<hash>-bcdfg, <hash>", "pod/web-<hash>-<varies>, <hash>"},
			{"app-H web-H", "app-H web-<hash>", "app-H web-<hash>"},
			{"app-H", "web-<hash>", "app-H"},
			{"web-H", "web-456789", "web-H"},
			{"web-xH", "web-<hash>", "web-xH"},
		} {
			fill := strings.NewReplacer("H", hash).Replace
			if got := MaskStoredHashes(fill(c.stored), fill(c.current)); got != fill(c.want) {
				t.Errorf("%s beside %s: got %s", fill(c.stored), fill(c.current), got)
			}
		}
	}
}

func TestHashesAreMaskedWhereTheRunHasAnother(t *testing.T) {
	for _, c := range []struct{ stored, current, want string }{
		{"web-665dd84bdb is up", "web-7c5ddbdf54 is up", "web-<hash> is up"},
		{"665dd84bdb", "7c5ddbdf54", "<hash>"},
		{"web-665dd84bdb", "web-665dd84bdb", "web-665dd84bdb"},
		{"web-665dd84bdb", "app-7c5ddbdf54", "web-665dd84bdb"},
		{"456789", "987654", "456789"},
	} {
		if got := MaskHashesOf(c.stored, c.current); got != c.want {
			t.Errorf("%s beside %s: got %s", c.stored, c.current, got)
		}
	}
}
