package ripple

import (
	"bytes"
	"context"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/api/encryption"
	"kuberow/walkthrough/inspect/redact"
)

// The etcd API can store any value under an object's key. Such a value has no fields to compare, so a write that
// damages or repairs an object is described as a whole.

const (
	unreadable = "unreadable"
	readable   = "readable"
)

// isDamaged reports whether a value cannot be an object. An encrypted or a redacted one may be, and an empty
// one stands for a version that does not exist.
func (s *lazyValue) isDamaged() bool {
	if len(s.text) == 0 || encryption.IsCiphertext(s.text) || bytes.HasPrefix(s.text, []byte(redact.Hidden)) {
		return false
	}
	fields, _ := s.decoded().(map[string]any)
	return len(fields) == 0
}

func (s *lazyValue) hasMetadata() bool {
	fields, _ := s.decoded().(map[string]any)
	_, isObject := fields["metadata"].(map[string]any)
	return isObject
}

// damages reports whether a value that replaces an object is not one.
func damages(object, value *lazyValue) bool {
	lostMetadata := value.decoded() != nil && !value.hasMetadata()
	return object.hasMetadata() && (lostMetadata || value.isDamaged())
}

// CompareReadability returns a single field if one version of an object is unreadable, and otherwise nil.
// The field reveals nothing of the values.
func CompareReadability(was, now []byte) []Field {
	return compareReadability(&lazyValue{text: was}, &lazyValue{text: now})
}

func compareReadability(was, now *lazyValue) []Field {
	switch {
	case damages(was, now):
		return []Field{{Path: wholeValue, Was: readable, Now: unreadable}}
	case damages(now, was):
		return []Field{{Path: wholeValue, Was: unreadable, Now: readable}}
	}
	return nil
}

// damage describes a write that leaves an object unreadable or repairs it, and returns "" for any other.
// before is the kv.id of the version to compare with.
func (r *Row) damage(ctx context.Context, db sqlx.QueryerContext, before int64) (string, error) {
	if !r.mayBeDamage() {
		return "", nil
	}
	p, err := readPair(ctx, db, before, r.ID)
	if err != nil {
		return "", err
	}
	return p.damage(), nil
}

func (r *Row) mayBeDamage() bool {
	ofResource := strings.HasPrefix(r.Key, "/registry/") // other keys may hold anything
	createdReadable := r.Version == 1 && r.Kind != ""
	return ofResource && r.Version != 0 && r.Status == "" && !createdReadable
}

func (p versionPair) damage() string {
	isProtobuf := bytes.HasPrefix(p.now.text, []byte("k8s\x00")) // upstream stores some of its own records that way
	switch {
	case len(p.now.text) == 0, p.now.isDamaged() && !isProtobuf, damages(p.was, p.now):
		return unreadable
	case damages(p.now, p.was):
		return "readable again"
	}
	return ""
}
