package importer

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"strconv"
	"strings"
	"sync"

	"github.com/jmoiron/sqlx"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/inspect/redact"
)

// standInPrefix and a number replace a credential outside a Secret. Unlike redact.Hidden, that is one word for a shell.
const standInPrefix = "hidden-"

// standIns gives equal credentials the same number, and others another. Otherwise two revisions of a Deployment that
// differ only in a password would become equal, and a fork would roll back to the older one. A number, unlike a hash,
// cannot confirm a guess.
type standIns struct {
	mu     sync.Mutex
	byHash map[[sha256.Size]byte]string
	last   int

	// A reopened copy takes its numbers from the stored objects, or it would record that each of them has changed.
	stored  map[types.UID][]string
	claimed map[string]bool
}

// hide returns an object with stand-ins for its credentials, and for the known values, if any. passwords has those that
// a URL or a name calls so. A name such as TOKEN_ISSUER says too little to look for its value elsewhere.
func (s *standIns) hide(o *object, known *redact.Known) (hidden []byte, passwords []string) {
	position := -1
	hidden = known.CredentialsInJSON(o.json, func(name, value string) string {
		position++
		if strings.HasSuffix(strings.ToLower(name), "password") {
			passwords = append(passwords, value)
		}
		return s.of(value, o.uid, position)
	})
	return hidden, passwords
}

func (s *standIns) of(value string, uid types.UID, position int) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	was := ""
	if position < len(s.stored[uid]) {
		was = s.stored[uid][position]
	}
	hash := sha256.Sum256([]byte(value))
	if s.byHash == nil {
		s.byHash = map[[sha256.Size]byte]string{}
	}
	switch {
	case s.byHash[hash] != "":
	case was == value, standInNumber(was) > 0 && !s.claimed[was]: // an earlier release stored the value itself
		s.claimed[was] = true
		s.byHash[hash] = was
	default:
		s.last++
		s.byHash[hash] = standInPrefix + strconv.Itoa(s.last)
	}
	return s.byHash[hash]
}

// standInNumber returns 0 for any other text.
func standInNumber(text string) int {
	digits, found := strings.CutPrefix(text, standInPrefix)
	if n, err := strconv.Atoi(digits); found && err == nil {
		return n
	}
	return 0
}

// recall reads the stand-ins of a copy's objects.
func (s *standIns) recall(ctx context.Context, db *sqlx.DB) error {
	rows, err := db.QueryContext(ctx, `SELECT live.uid, CAST(kv.value AS BLOB) FROM live JOIN kv USING (id)`)
	if err != nil {
		return err
	}
	defer rows.Close()
	s.stored = map[types.UID][]string{}
	s.claimed = map[string]bool{}
	for rows.Next() {
		var uid types.UID
		var value []byte
		if err := rows.Scan(&uid, &value); err != nil {
			return err
		}
		for _, standIn := range standInsIn(value) {
			s.stored[uid] = append(s.stored[uid], standIn)
			s.last = max(s.last, standInNumber(standIn))
		}
	}
	return rows.Err()
}

// storedStandIn also matches a stand-in in base64.
var storedStandIn = lazyregexp.New(standInPrefix + `\d+|aGlkZGVuL[A-Za-z0-9]+=*`)

// standInsIn returns an object's stand-ins in the order in which hide wrote them.
// It searches for their text, because the stand-in of a key no longer looks like a credential.
func standInsIn(value []byte) (found []string) {
	var object any
	if storedStandIn().Match(value) && json.Unmarshal(value, &object) == nil {
		sorted, _ := json.Marshal(object) // cannot fail: it was decoded from JSON
		found = storedStandIn().FindAllString(string(sorted), -1)
	}
	for i, standIn := range found {
		if plain, err := base64.StdEncoding.DecodeString(standIn); err == nil {
			found[i] = string(plain)
		}
	}
	if found == nil { // an earlier release stored the values themselves
		redact.CredentialsInJSON(value, func(_, credential string) string {
			found = append(found, credential)
			return credential
		})
	}
	return found
}
