package tables

import "fmt"

// Some views can be written, where that teaches: a DELETE, another number of replicas, another value of a label. Their triggers put a
// wish into the table proposal, which the server takes through the same admission as a request:
//
//	DELETE FROM pods WHERE name = 'web-1';
//	UPDATE deployments SET replicas = 5 WHERE name = 'web';
//	UPDATE labels SET value = 'shop' WHERE resource = 'pods' AND name = 'web-1' AND label = 'app';
//
// An UPDATE wishes for a patch, not for an object: what others write meanwhile stays, and so do the other rows of the same statement.

// replicas lists the views that can be scaled, each with the column that can be set instead of replicas. In 2/5, the
// number after the slash counts.
var replicas = map[string]string{"deployments": "ready", "statefulsets": "ready", "replicasets": "desired", "replicationcontrollers": "desired"}

// triggers gives the statements that let the table's view be written. SQLite drops them with the view.
func (t Table) triggers() []View {
	if t.Name == "labels" {
		return labelTriggers
	}
	if len(t.Resources) == 0 || t.Prefix == "" || len(t.Views) == 0 {
		return nil
	}
	key := text(t.Prefix) + " || OLD.name"
	if t.Namespaced {
		key = text(t.Prefix) + " || OLD.namespace || '/' || OLD.name"
	}
	made := []View{rejectInsert(t.Name), {Name: t.Name + "_delete", SQL: fmt.Sprintf(
		"CREATE TRIGGER %s INSTEAD OF DELETE ON %s BEGIN INSERT INTO proposal (key) VALUES (%s); %s END",
		quote(t.Name+"_delete"), quote(t.Name), key, nameStatement("DELETE FROM "+t.Name))}}
	if column := replicas[t.Name]; column != "" {
		made = append(made, View{Name: t.Name + "_replicas", SQL: fmt.Sprintf(`CREATE TRIGGER %[1]s_replicas INSTEAD OF UPDATE OF replicas, %[2]s ON %[1]s BEGIN
  INSERT INTO proposal (key, patch)
  SELECT %[3]s, json_object('spec', json_object('replicas', CASE
    WHEN n <> '' AND n NOT GLOB '*[^0-9]*' THEN CAST(n AS INTEGER)
    ELSE RAISE(ABORT, 'the value must be a number of replicas, such as 5') END))
  FROM (SELECT iif(NEW.replicas IS OLD.replicas, substr(NEW.%[2]s, instr(NEW.%[2]s, '/') + 1), NEW.replicas) AS n);
  %[4]s
END`, t.Name, column, key, nameStatement("UPDATE "+t.Name))})
	}
	return made
}

// nameStatement records which statement made the proposal that a trigger has just inserted. SQLite's time stands
// still during a statement, so it tells two apart unless they begin in the same millisecond. Unlike for an INSERT INTO
// proposal, total_changes() does not help: a statement on a view changes no rows of its own.
//
// It uses an upsert, because the conflict clause of the user's statement would override a REPLACE.
func nameStatement(command string) string {
	return "INSERT INTO proposal_statement (id, command, run) VALUES (last_insert_rowid(), " + text(command) +
		", strftime('%s %f', 'now')) ON CONFLICT (id) DO UPDATE SET command = excluded.command, run = excluded.run;"
}

// rejectInsert replaces SQLite's error, which does not say what to do. It yields to a user's own trigger.
func rejectInsert(view string) View {
	name := view + "_no_insert"
	return View{Name: name, SQL: fmt.Sprintf(`CREATE TRIGGER %s INSTEAD OF INSERT ON %s BEGIN
  SELECT RAISE(ABORT, 'cannot insert into a view; use INSERT INTO proposal (key, value) or (key, patch)')
  FROM sqlite_schema WHERE lower(tbl_name) = %s AND sql LIKE '%%INSTEAD OF INSERT%%' GROUP BY type HAVING count(*) = 1;
END`, quote(name), quote(view), text(view))}
}

// labelTriggers let the view labels be written. A label that gets another name loses the old one.
var labelTriggers = []View{
	rejectInsert("labels"),
	{Name: "labels_delete", SQL: `CREATE TRIGGER labels_delete INSTEAD OF DELETE ON labels BEGIN
  INSERT INTO proposal (key, patch) VALUES (OLD.key, json_object('metadata', json_object('labels', json_object(OLD.label, NULL))));
  ` + nameStatement("DELETE FROM labels") + `
END`},
	{Name: "labels_update", SQL: `CREATE TRIGGER labels_update INSTEAD OF UPDATE OF label, value ON labels BEGIN
  INSERT INTO proposal (key, patch) VALUES (OLD.key, json_object('metadata', json_object('labels',
    json_set(json_object(OLD.label, NULL), '$."' || NEW.label || '"', NEW.value))));
  ` + nameStatement("UPDATE labels") + `
END`},
}
