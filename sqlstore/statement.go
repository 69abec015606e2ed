package sqlstore

// A trigger cannot see the statement that fired it, but it can tell one statement from the next. SQLite's time stands
// still during a statement, and total_changes() counts a statement's own rows only at its end. Until then it counts the
// rows of this trigger, and so keeps its distance from the ID.
//
// The ID may have a row already, from a proposal that was withdrawn. The trigger uses an upsert for that, because the
// conflict clause of the user's statement, as in INSERT OR IGNORE, would override a REPLACE.
//
// The triggers of the writable views (tables/triggers.go) replace this row with one that names their view.
var statementTrigger = schemaObject{
	Type: "trigger", Name: "proposal_statement_insert", Table: "proposal",
	SQL: `CREATE TRIGGER proposal_statement_insert AFTER INSERT ON proposal BEGIN
  INSERT INTO proposal_statement (id, command, run)
  VALUES (NEW.id, 'INSERT INTO proposal', strftime('%s %f ', 'now') || (total_changes() - NEW.id))
  ON CONFLICT (id) DO UPDATE SET command = excluded.command, run = excluded.run;
END`,
}

// formerStatementTrigger is the text that release 6c5e8b3 installs. Finding it does not mean that another program has
// changed the schema.
const formerStatementTrigger = `CREATE TRIGGER proposal_statement_insert AFTER INSERT ON proposal BEGIN
  REPLACE INTO proposal_statement (id, command, run)
  VALUES (NEW.id, 'INSERT INTO proposal', strftime('%s %f ', 'now') || (total_changes() - NEW.id));
END`

// isOptional reports whether a file of the current version may lack an object. These hold nothing that must be kept,
// and releases that do not know them ignore them, so adding them needs no new version.
func (o schemaObject) isOptional() bool {
	return o.Name == "proposal_statement" || o.Name == statementTrigger.Name
}
