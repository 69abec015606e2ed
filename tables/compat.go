package tables

import (
	"context"
	"slices"
	"strings"
)

// InstallOne installs the views of one custom resource and leaves the others in place.
// If its plural is in use, the returned table is named PLURAL.GROUP.
//
// Deprecated: Use InstallCustom, which resolves shared plurals as kubectl does.
func InstallOne(ctx context.Context, db DB, d Definition) (Table, error) {
	have, err := installed(ctx, db)
	if err != nil {
		return Table{}, err
	}
	t := Custom(d)
	owner := have.objects[strings.ToLower(t.Name)].customResource()
	t, install := have.place(d, owner != "" && owner != t.qualified())
	return t, run(ctx, db, script(install, have))
}

// Remove drops the views that this package installed for a table.
//
// Deprecated: Call InstallCustom without the table's definition.
func Remove(ctx context.Context, db DB, t Table) error {
	have, err := installed(ctx, db)
	if err != nil {
		return err
	}
	return run(ctx, db, have.drop(func(o schemaObject) bool {
		named := slices.ContainsFunc(t.Views, func(v View) bool { return v.Name == o.Name })
		if t.Inline {
			alias := t.Name == t.Resource && strings.TrimSuffix(o.Name, "_row") == t.qualified()
			return (named || alias) && o.customResource() == t.qualified()
		}
		return named && o.builtin()
	}))
}
