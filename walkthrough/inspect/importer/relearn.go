package importer

import (
	"bytes"
	"context"
	"fmt"
	"path"

	"github.com/jmoiron/sqlx"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/walkthrough/inspect/importer/dump"
	"kuberow/walkthrough/inspect/redact"
)

// relearnSecrets finds the values to hide before a recording continues, because its watchers list in no particular
// order. A value may be in no Secret any more, so it also compares the source's objects with what the copy hid in them.
func (c *Copy) relearnSecrets(ctx context.Context, db *sqlx.DB) error {
	if c.options.Secrets {
		return nil
	}
	shown, err := c.secrets.recallObjects(ctx, db)
	if err != nil {
		return fmt.Errorf("read the stored objects: %w", err)
	}
	if err := c.listOnce(ctx, true, c.secrets.learn); err != nil {
		return err
	}
	var recalled redact.Recollection
	err = c.listOnce(ctx, false, func(o *object) {
		current, passwords := new(standIns).hide(o, &c.secrets.known)
		c.secrets.learnPasswords(passwords)
		if before := shown[o.uid]; before != nil {
			recalled.CompareCopies(before, withoutStandIns(current))
			recalled.Compare(nil, string(o.uid), before, o.json)
		}
	})
	if err == nil {
		_, err = recalled.Extend(ctx, db, &c.secrets.known)
	}
	return err
}

// listOnce visits the source's Secrets, or else its other objects.
func (c *Copy) listOnce(ctx context.Context, secrets bool, visit func(*object)) error {
	for _, f := range c.feeds {
		if (f.groupKind() == secretKind) != secrets {
			continue
		}
		unwatched := *f // the watcher must still list them
		err := c.options.Source.list(ctx, &unwatched, func(raw dump.Object) error {
			if o, err := parse(raw); err == nil {
				visit(o)
			}
			return nil
		})
		// The watcher reports a resource that the server refuses to list, such as that of a broken extension.
		if err != nil && !apierrors.IsForbidden(err) && (secrets || !isRefusal(err)) {
			return fmt.Errorf("list %s in %s: %w", f, c.origin(), err)
		}
	}
	return nil
}

// recallObjects learns the names in a copy, and returns its objects in which something is hidden.
func (s *secretValues) recallObjects(ctx context.Context, db *sqlx.DB) (map[types.UID][]byte, error) {
	rows, err := db.QueryContext(ctx, `SELECT live.key, live.uid, CAST(kv.value AS BLOB) FROM live JOIN kv USING (id)`)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	shown := map[types.UID][]byte{}
	for rows.Next() {
		var key string
		var uid types.UID
		var value []byte
		if err := rows.Scan(&key, &uid, &value); err != nil {
			return nil, err
		}
		s.learn(&object{name: path.Base(key), json: value})
		if value = withoutStandIns(value); bytes.Contains(value, []byte(redact.Hidden)) {
			shown[uid] = value
		}
	}
	return shown, rows.Err()
}

func withoutStandIns(value []byte) []byte {
	return storedStandIn().ReplaceAllLiteral(value, []byte(redact.Hidden))
}
