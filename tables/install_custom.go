package tables

import (
	"context"
	"maps"
	"slices"
	"strings"
)

// InstallCustom is [Installer.InstallCustom] for a new database or a copy.
func InstallCustom(ctx context.Context, db DB, definitions []Definition) ([]Table, error) {
	return Installer{}.InstallCustom(ctx, db, definitions)
}

// InstallCustom installs the views of the given custom resources, drops those of all others, and returns the tables
// in the order of the definitions.
//
// Each resource has a view named PLURAL.GROUP. The plural alone names the resource that kubectl would choose: a
// built-in one, or else the one whose group sorts first. A user's own table or view always keeps its name.
func (i Installer) InstallCustom(ctx context.Context, db DB, definitions []Definition) ([]Table, error) {
	have, err := installed(ctx, db)
	if err != nil {
		return nil, err
	}
	have.log = i.Log
	preferred := map[string]string{} // group by plural
	for _, d := range definitions {
		if group, ok := preferred[d.Resource]; !ok || d.Group < group {
			preferred[d.Resource] = d.Group
		}
	}
	var list, install []Table
	wanted := map[string]bool{}
	for _, d := range definitions {
		t, names := have.place(d, wanted[d.View] || d.View == "" && preferred[d.Resource] != d.Group)
		list = append(list, t)
		for _, named := range names {
			if !wanted[named.Name] {
				wanted[named.Name] = true
				wanted[named.Name+"_row"] = true
				install = append(install, named)
			}
		}
	}
	install, omitted := have.stored(install)
	drop := have.drop(func(o schemaObject) bool {
		return o.customResource() != "" && (!wanted[o.Name] || omitted[o.Name])
	})
	return list, run(ctx, db, drop+script(install, have))
}

// place names a custom resource's table. It also returns what to install: the table and its qualified alias.
func (s schema) place(d Definition, qualify bool) (t Table, install []Table) {
	taken := func(t Table) bool { return s.taken(t.Name) || s.taken(t.Name+"_row") }
	if t = Custom(d); qualify || taken(t) {
		d.View = t.qualified()
		t = Custom(d)
	}
	install = []Table{t}
	if t.Name == t.Resource {
		alias := t
		alias.Name = t.qualified()
		alias.Views = nil
		for _, suffix := range []string{"_row", ""} {
			name := alias.Name + suffix
			alias.Views = append(alias.Views, View{name, t.customHeader(name) + "SELECT * FROM " + quote(t.Name+suffix)})
		}
		install = append(install, alias)
	}
	return t, slices.DeleteFunc(install, taken)
}

// drop returns a script that drops the matching views.
func (s schema) drop(matches func(schemaObject) bool) string {
	var script strings.Builder
	for _, name := range slices.Sorted(maps.Keys(s.objects)) {
		if o := s.objects[name]; matches(o) {
			s.logEdit(o)
			script.WriteString("DROP VIEW " + quote(o.Name) + ";\n")
		}
	}
	return script.String()
}
