package ripple

import (
	"context"
	"fmt"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/fielddiff"
)

// A lazyValue is a stored value that is decoded on first use.
type lazyValue struct {
	text      []byte // empty for a version that does not exist
	value     any
	isDecoded bool
}

// decoded returns the result of [fielddiff.Decode], which the caller must not change.
func (s *lazyValue) decoded() any {
	if !s.isDecoded {
		s.value = fielddiff.Decode(s.text)
		s.isDecoded = true
	}
	return s.value
}

// rewritten returns s itself if text is the same, so that it need not be decoded again.
func (s *lazyValue) rewritten(text []byte) *lazyValue {
	if string(text) == string(s.text) {
		return s
	}
	return &lazyValue{text: text}
}

// A versionPair is two rows of an object.
type versionPair struct {
	was, now               *lazyValue
	wasManaged, nowManaged []byte // their managed fields
}

// readPair reads the rows with two values of kv.id. Only the earlier one may be missing.
func readPair(ctx context.Context, db sqlx.QueryerContext, before, after int64) (versionPair, error) {
	p := versionPair{was: &lazyValue{}, now: &lazyValue{}}
	err := db.QueryRowxContext(ctx, `
		SELECT CAST(was.value AS TEXT), CAST(now.value AS TEXT), was.managed_fields, now.managed_fields
		FROM kv AS now LEFT JOIN kv AS was ON was.id = ? WHERE now.id = ?`, before, after).
		Scan(&p.was.text, &p.now.text, &p.wasManaged, &p.nowManaged)
	if err != nil {
		return p, fmt.Errorf("read row %d: %w", after, err)
	}
	return p, nil
}

// recentValues holds the newest version of each object in a listing, which its next change is compared with.
type recentValues struct {
	byKey map[string]*lazyValue
	bytes int
}

// maxRecentBytes counts JSON text, which takes several times as much memory once it is decoded.
const maxRecentBytes = 4 << 20

// share replaces p.was with an equal value that may already be decoded, and keeps p.now for the next pair.
func (v *recentValues) share(key string, p *versionPair) {
	if last, ok := v.byKey[key]; ok {
		v.bytes -= len(last.text)
		p.was = last.rewritten(p.was.text)
	}
	if v.byKey == nil || v.bytes > maxRecentBytes {
		*v = recentValues{byKey: map[string]*lazyValue{}}
	}
	v.byKey[key] = p.now
	v.bytes += len(p.now.text)
}
