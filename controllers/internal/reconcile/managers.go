package reconcile

import "fmt"

// FieldManagers returns the managers that own a top-level field of an object. A View's objects lack managedFields.
func FieldManagers(view View, gr Resource, k Key, field string) (managers []string) {
	v := storeViewOf(view)
	if v == nil || v.err != nil {
		return nil
	}
	err := v.tx.Select(&managers, `
		SELECT coalesce(entry.value ->> 'manager', '')
		FROM (SELECT managed_fields FROM kv WHERE key = ? ORDER BY mod_revision DESC LIMIT 1),
			json_each(iif(json_valid(managed_fields), managed_fields, '[]')) AS entry
		WHERE json_type(entry.value, ?) IS NOT NULL`,
		v.Registry().Get(gr).Key(k.Namespace, k.Name), fmt.Sprintf("$.fieldsV1.%q", "f:"+field))
	if err != nil {
		v.fail(fmt.Errorf("read the field managers of %s %s: %w", gr, k.Name, err))
	}
	return managers
}
