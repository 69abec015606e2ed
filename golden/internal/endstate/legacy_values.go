package endstate

import (
	"crypto/sha256"
	"fmt"
	"math"
	"regexp"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// The first format of golden files chooses placeholders by a value's looks or a field's name, and not by its origin.
// It therefore hides some constants, and records some values that the server generates anew for each test.

var (
	uuid = lazyregexp.New(`<uid of deleted [^>]*>+|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

	assignedByName = lazyregexp.New(
		`(\.(clusterIP|podIP|hostIP|ip|nodePort|healthCheckNodePort|nodeName|containerID)|` +
			`\.clusterIPs\[\d+\]|/selected-node\])$`)

	// anyGenerated turns the placeholders in a quoted text into what they may have been in another test.
	anyGenerated = strings.NewReplacer(
		assigned, `(\d+(\.\d+){3}|[0-9a-f]*:[0-9a-f:]+|node-\d+|\w+://[\w-]+)`,
		clusterCA, `(-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\n|[\w+/=]{100,})`,
		tokenVolume+`\*`, tokenVolume+`\w{5}`)
)

// blur replaces values by their looks.
func blur(text string) string {
	return timestamp().ReplaceAllString(uuid().ReplaceAllString(text, "<uid>"), anyTime)
}

// An inexact value is one that a file of the first format does not determine.
type inexact struct {
	recorded any                 // what that format has for it
	hidden   any                 // what the current format would check, if that is more
	accepts  func(want any) bool // what else a file may have for it; nil if nothing
}

func (v *inexact) String() string { return show(v.recorded) }

func (v *inexact) matches(want any) bool {
	return want == v.recorded || want != nil && v.accepts != nil && v.accepts(want)
}

// either stands for two values whose keys have the same placeholder. A file has one of them, at random.
func either(a, b any) *inexact {
	accepts := func(want any) bool { return matches(want, a) || matches(want, b) }
	return &inexact{recorded: a, hidden: b, accepts: accepts}
}

func (f *legacyFlattener) scalar(at string, value any) any {
	exact := f.exact.scalar(at, value)
	text, isText := value.(string)
	switch {
	case strings.HasSuffix(at, ".observedGeneration"):
		return exact
	case assignedByName().MatchString(at) && value != "None":
		return recordedAs(assigned, exact)
	case exact == assigned && (!isText || topologyLabel().MatchString(at)): // a copied node port, or a node's zone
		return &inexact{recorded: value, accepts: func(any) bool { return true }}
	case !isText:
		return recordedAs(rounded(value), exact)
	}
	text = f.mask(text)
	general := f.generated.Replace(text)
	if f.exact.reportsPlacement(at) {
		general = f.current.nodes.Replace(general)
	}
	if f.exact.life.first().resource() == "secrets" && isBelow(at, "data") {
		hash := fmt.Sprintf("<sha256 %.6x>", sha256.Sum256([]byte(text)))
		signedByServer := at == "data.token" && f.exact.fields["type"] == "kubernetes.io/service-account-token"
		if general == text && !signedByServer {
			return hash
		}
		return &inexact{recorded: hash, hidden: exact, accepts: func(any) bool { return true }}
	}
	if general == text {
		return recordedAs(text, exact)
	}
	pattern := regexp.MustCompile("^" + anyGenerated.Replace(regexp.QuoteMeta(general)) + "$")
	return &inexact{recorded: text, accepts: func(want any) bool { return pattern.MatchString(fmt.Sprint(want)) }}
}

func recordedAs(recorded, exact any) any {
	if recorded == exact {
		return recorded
	}
	return &inexact{recorded: recorded, hidden: exact}
}

// rounded gives a number the precision of a float64, and one type however it was written.
func rounded(value any) any {
	const largestExact = 1 << 53
	if n, ok := value.(int64); ok {
		value = float64(n)
	}
	if n, ok := value.(float64); ok && n == math.Trunc(n) && math.Abs(n) <= largestExact {
		return int64(n)
	}
	return value
}
