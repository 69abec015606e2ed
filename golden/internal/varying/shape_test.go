package varying

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestShapesAcceptTheGeneratorAndRejectMistakes(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 3))
	draw := func(alphabet string) string {
		b := make([]byte, 24)
		for i := range b {
			b[i] = alphabet[random.IntN(len(alphabet))]
		}
		return string(b)
	}
	for name, generate := range map[string]func() string{
		"unpadded hex":    func() string { return fmt.Sprintf("%x", random.Uint64()) },
		"base64":          func() string { return draw(tokenAlphabet[:64]) },
		"filtered base64": func() string { return strings.NewReplacer("+", "", "/", "").Replace(draw(tokenAlphabet[:64])) },
		"rare symbol":     func() string { return draw(tokenAlphabet + "!") },
		"ASCII":           func() string { return draw(tokenAlphabet + ` !"#$%&'()*,:;<>?@[\]^{|}~`) },
	} {
		for range 1000 {
			shapes := Shapes([]string{generate(), generate(), generate()})
			rejects := func(value string) bool {
				return slices.ContainsFunc(shapes, func(shape string) bool { return !HasShape(value, shape) })
			}
			value := generate()
			if rejects(value) || !rejects(value+"\n") || name == "base64" && !rejects("changeme") {
				t.Fatalf("%s: wrong verdict of %q on %q", name, shapes, value)
			}
		}
	}
}
