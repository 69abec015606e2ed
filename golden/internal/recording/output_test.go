package recording

import (
	"fmt"
	"testing"
	"time"

	kubeduration "k8s.io/apimachinery/pkg/util/duration"
)

// The reference is the function with which kubectl prints an age.
func TestAgeOfAPreciseTimeIsMasked(t *testing.T) {
	const step = 300 * time.Millisecond
	for fraction := time.Duration(0); fraction < time.Second; fraction += step {
		for age := 3 * time.Second; age < 4*time.Second; age += step {
			frozen(t, fmt.Sprint(fraction, "+", age), func(t *testing.T) {
				time.Sleep(fraction)
				stamp := time.Now().Format(time.RFC3339Nano)
				time.Sleep(age)
				printed := kubeduration.HumanDuration(age)
				script := fmt.Sprintf(`GET events < {kind: Event, eventTime: "%s"}; print %s`, stamp, printed)
				wantPart(t, updated(t, "$ client", script).String(), "| <elapsed 3s>")
			})
		}
	}
}
