package redact

import (
	"context"
	"database/sql"
	"encoding/base64"
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/api/encryption"
	"kuberow/internal/base/jsonwalk"
	"kuberow/internal/base/textmask"
)

// Known hides the values of a cluster's Secrets in free text: messages, command lines and output. A nil one hides
// nothing.
type Known struct {
	values    textmask.Matcher
	unchecked unchecked // see compacted.go

	copies, names textmask.Matcher // see copies.go
}

// A Placeholder returns the text to put in place of a value, or "" to leave it visible. revision has the value.
type Placeholder func(value string, revision int64) string

// ReadKnown reads every version of every Secret, because a message may outlive the value that it quotes.
func ReadKnown(ctx context.Context, db sqlx.QueryerContext) (*Known, error) {
	always := func(text string) Placeholder {
		return func(string, int64) string { return text }
	}
	return readKnown(ctx, db, always(Hidden), always(Unchecked))
}

// ReadKnownFunc is like ReadKnown, but calls placeholder once per value, with the first revision that has it.
// A message that cannot be checked counts as a value.
func ReadKnownFunc(ctx context.Context, db sqlx.QueryerContext, placeholder Placeholder) (*Known, error) {
	return readKnown(ctx, db, placeholder, placeholder)
}

func readKnown(ctx context.Context, db sqlx.QueryerContext, placeholder, forUnchecked Placeholder) (*Known, error) {
	k := &Known{}
	var names []string
	seen := map[string]bool{}
	err := eachSecret(ctx, db, func(name, value string, revision int64) {
		names = append(names, name)
		k.AddSecret(name, value)
		if seen[value] || textmask.IsOrdinary(name, strings.TrimSpace(value)) {
			return
		}
		for _, part := range textmask.Parts(value) {
			trimmed := strings.TrimSpace(part)
			if seen[trimmed] {
				continue
			}
			seen[trimmed] = true
			if with := placeholder(trimmed, revision); with != "" {
				addSpellings(&k.values, part, with)
			}
		}
		seen[value] = true
	})
	if err != nil {
		return nil, fmt.Errorf("read the Secrets to hide: %w", err)
	}
	if err := k.readUnchecked(ctx, db, forUnchecked); err != nil {
		return nil, fmt.Errorf("find the messages that may quote a compacted Secret: %w", err)
	}
	if k.values.Empty() && !k.HasUnchecked() {
		return nil, nil //nolint:nilnil // a nil Known hides nothing
	}
	return k, k.keepNames(ctx, db, names)
}

// addSpellings also hides a password or key in the encodings that a Matcher does not decode.
func addSpellings(m *textmask.Matcher, value, with string) {
	const longestKey = 256 // a longer value is a file, whose lines are added by themselves
	m.AddSecret(value, with)
	trimmed := []byte(strings.TrimSpace(value))
	if len(trimmed) < textmask.ShortestSecret || len(trimmed) > longestKey {
		return
	}
	for _, form := range []string{
		fmt.Sprintf("%x", trimmed), fmt.Sprintf("%X", trimmed), base64.RawURLEncoding.EncodeToString(trimmed),
	} {
		m.Add(textmask.Entry{Value: form, With: with, InWords: true})
	}
}

// eachSecret visits the entries of the Secrets, the oldest first. It skips a Secret that it cannot decrypt, whose
// values the kubelet has hidden in its own messages.
func eachSecret(ctx context.Context, db sqlx.QueryerContext, visit func(name, value string, revision int64)) error {
	keys, err := rememberedKeys(ctx, db)
	if err != nil {
		return err
	}
	rows, err := db.QueryContext(ctx, `SELECT key, mod_revision, CAST(value AS BLOB) FROM kv WHERE id IN (
		SELECT id FROM kv WHERE key GLOB '/registry/secrets/*' AND version > 0) ORDER BY id`)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		var key string
		var revision int64
		var stored []byte
		if err := rows.Scan(&key, &revision, &stored); err != nil {
			return err
		}
		if plain, _, err := keys.Decrypt(key, stored); err == nil {
			stored = plain
		}
		var secret struct{ Data map[string][]byte }
		_ = json.Unmarshal(stored, &secret) // a damaged entry does not stop the others
		for _, name := range slices.Sorted(maps.Keys(secret.Data)) {
			visit(name, string(secret.Data[name]), revision)
		}
	}
	return rows.Err()
}

// rememberedKeys returns the keys of --encryption-provider-config, if this machine has that file.
func rememberedKeys(ctx context.Context, db sqlx.QueryerContext) (*encryption.Keys, error) {
	var paths []string
	err := sqlx.SelectContext(ctx, db, &paths, `SELECT path.value FROM setting AS s,
			json_each(iif(json_valid(s.value), s.value, '{}'), '$.flags."encryption-provider-config"') AS path
		WHERE s.name GLOB 'flags*' AND path.type = 'text'`)
	if err != nil {
		return nil, err
	}
	for _, path := range paths {
		if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
			continue
		}
		source := &encryption.Source{Path: path}
		if _, err := source.Load(); err == nil {
			return &source.Keys, nil
		}
	}
	return &encryption.Keys{}, nil
}

// keepNames protects the names that the file shows anyway. If a password is postgres, hiding it in the name of an
// image would give it away, and the views that look for names in messages would miss them.
func (k *Known) keepNames(ctx context.Context, db sqlx.QueryerContext, names []string) error {
	var keys []string
	err := sqlx.SelectContext(ctx, db, &keys, `WITH RECURSIVE k (key) AS (
			SELECT min(key) FROM kv
			UNION ALL SELECT (SELECT min(key) FROM kv WHERE key > k.key) FROM k WHERE k.key IS NOT NULL)
		SELECT key FROM k WHERE key IS NOT NULL`)
	if err != nil {
		return fmt.Errorf("read the names of objects: %w", err)
	}
	for _, key := range keys {
		resource, _, _ := strings.Cut(strings.TrimPrefix(key, "/registry/"), "/")
		names = append(names, strings.TrimSuffix(resource, "s")) // as in: secret "db" not found
		names = append(names, strings.Split(key, "/")...)
	}
	inPods, err := namesInPods(ctx, db)
	if err != nil {
		return fmt.Errorf("read the names in pods: %w", err)
	}
	for _, name := range names {
		inPods[name] = true
	}
	for name := range inPods {
		k.AddName(name)
		if len(k.values.Find(name)) > 0 {
			k.values.Keep(name)
		}
	}
	return nil
}

// namesInPods returns the images and names in the first and the current spec of each pod.
func namesInPods(ctx context.Context, db sqlx.QueryerContext) (map[string]bool, error) {
	// The rows are found through indexes, because the other versions are most of the history.
	rows, err := db.QueryContext(ctx, `WITH current AS (SELECT id FROM live WHERE key GLOB '/registry/pods/*')
		SELECT CAST(value AS BLOB) FROM kv WHERE id IN (SELECT id FROM current UNION
			SELECT id FROM kv WHERE key GLOB '/registry/pods/*' AND +mod_revision IN (
				SELECT create_revision FROM kv WHERE id IN current
				UNION SELECT create_revision FROM kv WHERE version = 0 AND create_revision > 0))`)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	names := map[string]bool{}
	var d *jsontext.Decoder
	var walk func(field string) error
	walk = func(field string) error {
		switch kind := d.PeekKind(); {
		case d.StackDepth() == 1 && field != "spec":
		case kind == '{' || kind == '[':
			return jsonwalk.EachMember(d, walk)
		case kind == '"' && slices.Contains([]string{"image", "name", "key", "secretName"}, field):
			name, err := d.ReadToken()
			if err == nil {
				names[name.String()] = true
			}
			return err
		}
		return d.SkipValue()
	}
	for rows.Next() {
		var pod sql.RawBytes
		if err := rows.Scan(&pod); err != nil {
			return nil, err
		}
		d = jsonwalk.NewDecoder(pod)
		_ = walk("") // an etcd client can store any bytes
	}
	return names, rows.Err()
}

// Text hides the known values in a text, in any spelling.
func (k *Known) Text(text string) string {
	if k == nil {
		return text
	}
	return k.values.Hide(text)
}

type knownKey struct{}

// WithKnown marks work whose result is a file for sharing. Its readers of rows, which also serve the cluster's owner,
// then hide the values before they shorten or compare a message.
func WithKnown(ctx context.Context, k *Known) context.Context {
	return context.WithValue(ctx, knownKey{}, k)
}

// KnownIn returns nil unless the context comes from WithKnown.
func KnownIn(ctx context.Context) *Known {
	k, _ := ctx.Value(knownKey{}).(*Known)
	return k
}
