package datadir

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/cobra"

	"kuberow/api/crd"
	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
	"kuberow/sqlstore"
)

// Kind finds a kind that is stored, by what kubectl calls it: plural, singular or short name, with ".group" where two groups share it.
// db has the definitions of custom resources; nil: only the kinds that are built in.
func Kind(ctx context.Context, db *sqlx.DB, name string) (*kinds.Resource, error) {
	resources := builtin.Resources()
	if db != nil {
		custom, err := crd.Read(ctx, db)
		if err != nil {
			return nil, err
		}
		resources = append(resources, custom...)
	}
	kind, group, qualified := strings.Cut(strings.ToLower(name), ".")
	names := &cobra.Command{SuggestionsMinimumDistance: 2} // cobra can tell what a misspelt word was meant to be
	for _, r := range resources {
		if r.Prefix == "" {
			continue
		}
		called := r.Name == kind || r.Singular == kind || slices.Contains(r.ShortNames, kind)
		if called && (!qualified || r.Group == group) {
			return r, nil
		}
		names.AddCommand(&cobra.Command{Use: r.Singular, Run: func(*cobra.Command, []string) {}}, &cobra.Command{Use: r.Name, Run: func(*cobra.Command, []string) {}})
	}
	meant := ""
	if like := names.SuggestionsFor(kind); len(like) > 0 {
		meant = "; did you mean " + like[0] + "?"
	}
	return nil, fmt.Errorf("%w resource type %q (see kubectl api-resources)%s", ErrUnknown, name, meant)
}

// ErrUnknown is wrapped by the error for a name that is not a resource type, controller or member.
var ErrUnknown = errors.New("unknown")

// KeyOf finds the key of KIND/NAME.
func KeyOf(ctx context.Context, db *sqlx.DB, namespace, object string) (string, error) {
	kind, name, _ := strings.Cut(object, "/")
	r, err := Kind(ctx, db, kind)
	if err != nil {
		return "", err
	}
	return r.Key(namespace, name), nil
}

// NewestRevision is the revision of an object's newest row, even if it is deleted. For a Node, it skips the
// periodic status reports.
func NewestRevision(ctx context.Context, db *sqlx.DB, namespace, object string) (revision int64, err error) {
	key, err := KeyOf(ctx, db, namespace, object)
	if err != nil {
		return 0, err
	}
	const query = `SELECT coalesce((SELECT mod_revision FROM kv WHERE key = ?1 AND NOT EXISTS (
			SELECT * FROM request WHERE id = request_id AND key GLOB '/registry/minions/*' AND cause_revision = 0
				AND ` + sqlstore.Heartbeat + `)
			ORDER BY mod_revision DESC LIMIT 1), (SELECT max(mod_revision) FROM kv WHERE key = ?1), 0)`
	if err := db.GetContext(ctx, &revision, query, key); err != nil {
		return 0, fmt.Errorf("look up %s: %w", object, err)
	}
	if revision == 0 {
		return 0, fmt.Errorf("%s was not found in the history; check the name, and set its namespace with -n", object)
	}
	return revision, nil
}
