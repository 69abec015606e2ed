package ripple

import (
	"bytes"
	"context"
	"encoding/json"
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
func isDamaged(value []byte) bool {
	if len(value) == 0 || encryption.IsCiphertext(value) || bytes.HasPrefix(value, []byte(redact.Hidden)) {
		return false
	}
	var fields map[string]json.RawMessage
	return json.Unmarshal(value, &fields) != nil || len(fields) == 0
}

func hasMetadata(value []byte) bool {
	var object struct{ Metadata map[string]json.RawMessage }
	return json.Unmarshal(value, &object) == nil && object.Metadata != nil
}

// damages reports whether a value that replaces an object is not one.
func damages(object, value []byte) bool {
	lostMetadata := json.Valid(value) && !hasMetadata(value)
	return hasMetadata(object) && (lostMetadata || isDamaged(value))
}

// CompareReadability returns a single field if one version of an object is unreadable, and otherwise nil.
// The field reveals nothing of the values.
func CompareReadability(was, now []byte) []Field {
	switch {
	case hasMetadata(was) == hasMetadata(now): // the usual case, for which damages would parse each value again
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
	ofResource := strings.HasPrefix(r.Key, "/registry/") // other keys may hold anything
	createdReadable := r.Version == 1 && r.Kind != ""
	if !ofResource || r.Version == 0 || r.Status != "" || createdReadable {
		return "", nil
	}
	now, was, err := values(ctx, db, before, r.ID)
	isProtobuf := bytes.HasPrefix(now, []byte("k8s\x00")) // upstream stores some of its own records that way
	switch {
	case err != nil:
		return "", err
	case len(now) == 0, isDamaged(now) && !isProtobuf, damages(was, now):
		return unreadable, nil
	case damages(now, was):
		return "readable again", nil
	}
	return "", nil
}
