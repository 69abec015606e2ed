package tables

import (
	"fmt"
	"slices"
	"strings"

	"kuberow/sqlstore"
)

// Some views can be written. Their triggers insert a row into the table proposal, which the server passes through the
// same admission as a request. triggers_objects.go has the general form, and this file the shorthands:
//
//	DELETE FROM pods WHERE name = 'web-1';
//	UPDATE deployments SET replicas = 5 WHERE name = 'web';
//	UPDATE labels SET value = 'shop' WHERE resource = 'pods' AND name = 'web-1' AND label = 'app';
//
// A shorthand makes the same kind of proposal as all_objects, but with a patch, which needs no field that an encrypted
// Secret hides. The checks that all views share are in sqlstore/proposal_checks.sql.

// replicas lists the views that can be scaled, each with the column that can be set instead of replicas. In 2/5, the
// number after the slash counts.
var replicas = map[string]string{"deployments": "ready", "statefulsets": "ready", "replicasets": "desired", "replicationcontrollers": "desired"}

// triggers gives the statements that let the table's view be written. SQLite drops them with the view.
func (t Table) triggers() []View {
	switch {
	case t.Name == "all_objects":
		return append(objectTriggers(), t.protectColumns("json"))
	case t.Name == "labels":
		return append(labelTriggers(), t.protectColumns("label", "value"))
	case len(t.Resources) == 0 || t.Prefix == "" || len(t.Views) == 0:
		return nil
	}
	key := text(t.Prefix) + " || OLD.name"
	if t.Namespaced {
		key = text(t.Prefix) + " || OLD.namespace || '/' || OLD.name"
	}
	made := []View{
		rejectInsert(t.Name, "INSERT INTO all_objects (json)"),
		trigger(t.Name, "delete", "DELETE", "", propose("DELETE FROM "+t.Name, "delete", key, "uid", "uid")),
	}
	column := replicas[t.Name]
	if column == "" {
		return append(made, t.protectColumns())
	}
	return append(made, scaleTrigger(t.Name, column, key), t.protectColumns("replicas", column))
}

// trigger returns the trigger VIEW_SUFFIX, which runs the statements instead of an event. The condition may be empty.
func trigger(view, suffix, event, condition string, statements ...string) View {
	name := view + "_" + suffix
	if condition != "" {
		condition = "WHEN " + condition + "\n"
	}
	return View{Name: name, SQL: fmt.Sprintf("CREATE TRIGGER %s INSTEAD OF %s ON %s\n%s%sBEGIN %s END",
		quote(name), event, quote(view), builtinMark, condition, strings.Join(statements, "\n  "))}
}

// noUserTrigger is the condition that no user has a trigger on the view for an event. SQLite runs all triggers of an
// event, so ours would otherwise reject or repeat the user's write.
func noUserTrigger(view, event string) string {
	return fmt.Sprintf(`NOT EXISTS (SELECT * FROM sqlite_schema WHERE tbl_name = %s COLLATE NOCASE AND type = 'trigger'`+
		` AND NOT instr(sql, %s) AND %s LIKE '%%INSTEADOF%s%%')`, text(view), text("-- managed by kuberow"),
		`replace(replace(replace(replace(sql, ' ', ''), char(9), ''), char(10), ''), char(13), '')`, event)
}

// propose returns a statement that adds a proposal for an existing object. values can use its id and uid.
func propose(command, verb, key, columns, values string) string {
	return fmt.Sprintf("INSERT INTO proposal (command, verb, key, %s) SELECT %s, '%s', key, %s"+
		" FROM (SELECT %s AS key) LEFT JOIN live USING (key);", columns, text(command), verb, values, key)
}

// reject returns the statements that fail the write if one of the checks does.
func reject(command string, checks ...string) string {
	return sqlstore.Reject(text(command), checks...)
}

// rejectInsert replaces SQLite's error, which does not say what to do. It yields to a user's own trigger.
func rejectInsert(view, advice string) View {
	name := view + "_no_insert"
	message := "cannot insert into this view; use " + advice + ", or INSERT INTO proposal (key, value)"
	check := fmt.Sprintf(`SELECT RAISE(FAIL, %s)
  FROM sqlite_schema WHERE lower(tbl_name) = %s AND sql LIKE '%%INSTEAD OF INSERT%%' GROUP BY type HAVING count(*) = 1`,
		text(message), text(view))
	return View{Name: name, SQL: fmt.Sprintf("CREATE TRIGGER %s INSTEAD OF INSERT ON %s BEGIN %s END",
		quote(name), quote(view), reject("INSERT INTO "+view, check))}
}

// protectColumns fails an UPDATE that changes any column but the writable ones, or every UPDATE if there are none.
func (t Table) protectColumns(writable ...string) View {
	var before, after []string
	for _, c := range t.described {
		if !slices.Contains(writable, c.name) {
			before = append(before, "OLD."+quote(c.name))
			after = append(after, "NEW."+quote(c.name))
		}
	}
	message := "no column of " + t.Name + " can be written"
	condition := noUserTrigger(t.Name, "UPDATE")
	if len(writable) > 0 {
		message = "only " + strings.Join(writable, " and ") + " can be written in " + t.Name
		condition = fmt.Sprintf("(%s) IS NOT (%s)\n  AND %s",
			strings.Join(after, ", "), strings.Join(before, ", "), condition)
	}
	if t.Name != "all_objects" {
		message += "; to change any field, use UPDATE all_objects SET json = json_set(json, ...)"
	}
	return trigger(t.Name, "read_only", "UPDATE", condition, reject("UPDATE "+t.Name, "RAISE(FAIL, "+text(message)+")"))
}

// scaleTrigger proposes the number in replicas or in the other column, whichever has changed.
func scaleTrigger(view, column, key string) View {
	from := fmt.Sprintf(`
  FROM (SELECT iif(NEW.replicas IS OLD.replicas, other, NEW.replicas) AS n, other
    FROM (SELECT substr(NEW.%[1]s, instr(NEW.%[1]s, '/') + 1) AS other))`, column)
	check := fmt.Sprintf(`SELECT CASE
    WHEN NEW.%[1]s IS NOT OLD.%[1]s AND CAST(n AS TEXT) IS NOT other
      THEN RAISE(FAIL, 'replicas and %[1]s are the same field; set only one of them')
    WHEN n IS NULL OR n = '' OR n GLOB '*[^0-9]*'
      THEN RAISE(FAIL, 'the value must be a number of replicas, such as 5') END`, column)
	patch := "(SELECT json_object('spec', json_object('replicas', CAST(n AS INTEGER)))" + from + ")"
	return trigger(view, "replicas", "UPDATE OF replicas, "+column, "", reject("UPDATE "+view, check+from),
		propose("UPDATE "+view, "update", key, "base, patch", "id, "+patch))
}

// labelTriggers let the view labels be written. A label that gets another name loses the old one.
func labelTriggers() []View {
	patch := func(command, labels string) string {
		return propose(command, "update", "OLD.key", "base, patch",
			"id, json_object('metadata', json_object('labels',\n    "+labels+"))")
	}
	const remove = "json_object(OLD.label, NULL)"
	return []View{
		rejectInsert("labels", "UPDATE all_objects SET json = json_set(json, '$.metadata.labels.NAME', 'VALUE')"),
		trigger("labels", "delete", "DELETE", "", patch("DELETE FROM labels", remove)),
		trigger("labels", "update", "UPDATE OF label, value", "", reject("UPDATE labels", checkLabel),
			patch("UPDATE labels", "iif(NEW.label = OLD.label, json_object(OLD.label, NEW.value || ''),\n"+
				"      json_object(OLD.label, NULL, NEW.label || '', NEW.value || ''))")),
	}
}

const checkLabel = `SELECT CASE
    WHEN NEW.label IS NULL OR NEW.value IS NULL
      THEN RAISE(FAIL, 'the name and value of a label cannot be NULL; to remove it, use DELETE FROM labels')
    WHEN NEW.label <> OLD.label AND EXISTS (SELECT * FROM label WHERE key = OLD.key AND name = NEW.label)
      THEN RAISE(FAIL, 'the object already has a label of that name')
  END;`
