package encryption

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"sync"

	"github.com/jmoiron/sqlx"
)

// Source sets its Keys from the file of --encryption-provider-config, or from a configuration that overrides it.
type Source struct {
	Keys
	Path string // may be empty

	mu             sync.Mutex
	seen           string // the file's contents, or the error, at the last Load
	file, override *Config
}

// Load reads the file, and reports whether the outcome differs from the previous call's. After an error the keys stay.
func (s *Source) Load() (changed bool, err error) {
	if s.Path == "" {
		return false, nil
	}
	data, err := os.ReadFile(s.Path)
	var config *Config
	if err == nil {
		config, err = Parse(data)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	seen := fmt.Sprint(string(data), err)
	changed = seen != s.seen
	s.seen = seen
	if err != nil {
		return changed, fmt.Errorf("--encryption-provider-config=%s: %w", s.Path, err)
	}
	if changed {
		s.file = config
		s.Set(cmp.Or(s.override, s.file))
	}
	return changed, nil
}

// Override validates a configuration and applies it in place of the file's; nil returns to that. After an error nothing
// has changed. It does not block.
func (s *Source) Override(data []byte) (err error) {
	var config *Config
	if data != nil {
		if config, err = Parse(data); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.override = config
	s.Set(cmp.Or(s.override, s.file))
	return nil
}

// Check tries the keys on one existing Secret per stored prefix, and returns the first failure.
func (s *Source) Check(ctx context.Context, db sqlx.QueryerContext) error {
	var samples []struct {
		Key   string
		Value []byte
	}
	// The second SELECT is for upstream's form, whose prefix ends at the first colon after the version.
	err := sqlx.SelectContext(ctx, db, &samples, `
		WITH secret AS (
			SELECT live.key, value, substr(CAST(value AS BLOB), 1, 300) AS head FROM live JOIN kv USING (id)
			WHERE live.key >= '/registry/secrets/' AND live.key < '/registry/secrets0')
		SELECT key, value FROM secret WHERE substr(head, 1, 1) = CAST('{' AS BLOB) AND json_valid(value)
		GROUP BY CASE json_type(value, '$.data') WHEN 'text' THEN rtrim(json_extract(value, '$.data'), ?) END
		UNION ALL
		SELECT key, value FROM (SELECT *, instr(head, CAST(':v' AS BLOB)) + 3 AS before_name FROM secret)
		WHERE substr(head, 1, 8) = CAST('k8s:enc:' AS BLOB)
		GROUP BY substr(head, 1, before_name + instr(substr(head, before_name + 1), CAST(':' AS BLOB)))`,
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=")
	for _, sample := range samples {
		if err == nil {
			_, _, err = s.Decrypt(sample.Key, sample.Value)
		}
	}
	return err
}
