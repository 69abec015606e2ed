// Package sqlhelp explains a cluster's tables and views to someone who is typing SQL. kuberow sql and the web UI's
// SQL box share it. Its queries read tables.AllSchema and tables.AllDescriptions, so run them with package sqlquery.
package sqlhelp

import (
	"context"
	"database/sql"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kuberow/tables"
	"kuberow/walkthrough/internal/sqlquery"
)

// Tables lists the tables and views with their descriptions, including the user's own. NAME_row views are left out.
const Tables = `WITH described AS MATERIALIZED (SELECT * FROM kuberow_descriptions WHERE column_name IS NULL)
	SELECT name, coalesce(description, '') AS description FROM kuberow_schema LEFT JOIN described ON table_name = name
	WHERE type IN ('table', 'view') AND name NOT GLOB 'sqlite_*' AND (name NOT GLOB '*_row' OR description IS NULL)
	ORDER BY name`

// Describe lists a table or view, followed by its columns. It returns no rows for an unknown name.
const Describe = `WITH described AS MATERIALIZED (
		SELECT * FROM kuberow_descriptions WHERE table_name = ?1 COLLATE NOCASE)
	SELECT name, coalesce(description, '') AS description FROM (
		SELECT -1 AS cid, name, NULL AS wanted FROM kuberow_schema
		WHERE name = ?1 COLLATE NOCASE AND type IN ('table', 'view')
		UNION ALL SELECT cid, name, name FROM pragma_table_xinfo(?1)
	) LEFT JOIN described ON column_name IS wanted ORDER BY cid`

// Definition lists the statements that created a table or view, and its indexes.
const Definition = `SELECT replace(sql, char(9), '  ') || ';' AS definition FROM kuberow_schema
	WHERE tbl_name = ? COLLATE NOCASE AND type <> 'trigger' AND sql IS NOT NULL`

var (
	unknownColumn = regexp.MustCompile(`no such column: (?:[^\s"]+\.)?"?(\w+)`)
	missingInFile = regexp.MustCompile(`no such table: main\.(\S+)`)
	word          = regexp.MustCompile(`\w+`)
)

// storedApart has hints for the fields that are not in an object's stored JSON, by their loose names.
var storedApart = map[string]string{
	"resourceversion": "an object's resourceVersion is kv.mod_revision; " +
		"try SELECT name, mod_revision FROM live JOIN kv USING (id)",
	"managedfield": "an object's managedFields are kv.managed_fields; " +
		"try SELECT name, managed_fields FROM live JOIN kv USING (id)",
}

// Explain adds a next step to the error of a script, if it knows one.
func Explain(ctx context.Context, db *sql.Conn, script string, err error) error {
	text := err.Error()
	switch {
	case strings.Contains(text, "no such table") && len(columns(ctx, db)) == 0:
		return fmt.Errorf("%w; .tables lists the tables and views of this older file; "+
			"run kuberow serve once to add the newer ones", err)
	case needsTemporary(text):
		return fmt.Errorf("%w; a stored view or trigger reads this temporary view; "+
			"to store that too, create yours in kuberow sql, or restart the server", err)
	case strings.Contains(text, "no such table"):
		return fmt.Errorf("%w; .tables lists the tables and views", err)
	case strings.Contains(text, "because it is a view"):
		return fmt.Errorf("%w; to change an object, use UPDATE all_objects SET json = json_set(json, ...)", err)
	}
	if m := unknownColumn.FindStringSubmatch(text); m != nil {
		if hint, found := storedApart[loose(strings.ToLower(m[1]))]; found {
			return fmt.Errorf("%w; %s", err, hint)
		}
		words := word.FindAllString(strings.ToLower(script), -1)
		if hint := suggest(columns(ctx, db), words, strings.ToLower(m[1])); hint != "" {
			return fmt.Errorf("%w; %s", err, hint)
		}
	}
	return err
}

// needsTemporary reports whether an error is about a view that only kuberow's own connections have.
func needsTemporary(message string) bool {
	m := missingInFile.FindStringSubmatch(message)
	return m != nil && (strings.HasSuffix(m[1], "_row") || slices.Contains(tables.DiagnosisViews(), m[1]))
}

type column struct{ table, name string }

// columns lists the described columns, those of start_here's views first. A file without descriptions has none.
func columns(ctx context.Context, db *sql.Conn) (all []column) {
	const query = `WITH first AS MATERIALIZED (SELECT step, name FROM start_here)
		SELECT table_name, column_name FROM kuberow_descriptions LEFT JOIN first ON name = table_name
		WHERE column_name IS NOT NULL ORDER BY step NULLS LAST, table_name`
	err := sqlquery.Query(ctx, db, query, func(rows *sql.Rows) error {
		for rows.Next() {
			var c column
			if err := rows.Scan(&c.table, &c.name); err != nil {
				return err
			}
			all = append(all, c)
		}
		return nil
	})
	if err != nil { // a hint from part of the list could point away from the right column
		return nil
	}
	return all
}

// suggest names the columns of the script's own tables that resemble the missing one, and other tables that have it.
func suggest(all []column, words []string, missing string) string {
	var used, similar, related, others []string
	for _, c := range all {
		if !slices.Contains(words, c.table) {
			continue
		}
		if !slices.Contains(used, c.table) {
			used = append(used, c.table)
		}
		if c.name != missing && loose(c.name) == loose(missing) {
			similar = append(similar, c.table+"."+c.name)
		}
	}
	for _, c := range all {
		switch {
		case c.name != missing || slices.Contains(used, c.table):
		case slices.ContainsFunc(used, func(t string) bool {
			return strings.HasPrefix(c.table, strings.TrimSuffix(t, "s")+"_") || c.table == t+"_row"
		}):
			related = append(related, c.table) // pod_containers, for a query on pods
		case !strings.HasSuffix(c.table, "_row"):
			others = append(others, c.table)
		}
	}
	var hints []string
	if len(similar) > 0 {
		hints = append(hints, "try "+strings.Join(similar, " or "))
	}
	if have := append(related, others...); len(have) > 0 {
		hints = append(hints, missing+" is a column of "+strings.Join(have[:min(len(have), 3)], ", "))
	}
	if len(used) > 0 {
		hints = append(hints, ".describe "+used[0]+" lists its columns")
	}
	return strings.Join(hints, "; ")
}

// loose ignores underscores and the plural, so that cluster_ip matches clusterip, and image matches images.
func loose(name string) string { return strings.TrimSuffix(strings.ReplaceAll(name, "_", ""), "s") }
