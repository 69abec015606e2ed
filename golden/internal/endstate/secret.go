package endstate

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// Findings and golden files get published, so a state has only a hash of each value of a Secret. See also salt.go.

const (
	hashPrefix = "<sha256 "
	tokenType  = "kubernetes.io/service-account-token"
)

var tokenPlaceholder = lazyregexp.New(`^<token of [^ ]+>$`)

func hash(text string) string { return fmt.Sprintf("%s%.6x>", hashPrefix, sha256.Sum256([]byte(text))) }

func (at place) isSecret() bool {
	return resourceOf(at.object) == "secrets" && isBelow(at.field, "data")
}

// A secretValue is what a hash stands for.
type secretValue struct {
	text    string // decoded, with placeholders
	rawHash string // without those placeholders, as older golden files have it
}

// secret returns the field for a value in base64, which has already been masked as such.
func (f *flattener) secret(at, encoded string) string {
	value := secretValue{text: encoded, rawHash: hash(encoded)}
	if decoded, err := base64.StdEncoding.DecodeString(encoded); err == nil {
		value.text = f.mask(string(decoded))
		encoded = base64.StdEncoding.EncodeToString([]byte(value.text))
	}
	f.secrets[at] = value
	if tokenPlaceholder().MatchString(value.text) {
		return value.text
	}
	return hash(encoded)
}

// learnSecret finds timestamps, and a token that the cluster signed. Its key is the same in all runs of a test, but
// not in the next test.
func (g *generated) learnSecret(v *Version) {
	var secret struct {
		Type string
		Data map[string][]byte
	}
	_ = json.Unmarshal(v.Value, &secret)
	for _, value := range secret.Data {
		for _, text := range timestamp().FindAllString(string(value), -1) {
			setOnce(g.clock, text, fromClock(text, v))
		}
	}
	token := string(secret.Data["token"])
	if secret.Type != tokenType || token == "" {
		return
	}
	signedInSetup := v.Setup && strings.HasPrefix(token, "eyJ") // the setup's history has no authors
	if v.Author == Server || signedInSetup {
		setOnce(g.tokens, token, v.metadata.UID)
	} else {
		setOnce(g.tokens, token, "")
	}
}
