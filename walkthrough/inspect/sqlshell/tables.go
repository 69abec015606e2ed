package sqlshell

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/internal/sqlhelp"
)

// tables prints one group. Without one, a terminal gets an overview of 24 lines, and a script the names in the file.
func (s *Shell) tables(ctx context.Context, group string) error {
	width := cmp.Or(s.Width, screen.Of(s.out).Width)
	isGroup := slices.ContainsFunc(sqlhelp.Groups, func(g sqlhelp.Topic) bool { return g.Name == group })
	if !isGroup && (group != "" || width == 0) {
		return s.allTables(ctx, width, group != "")
	}
	r, err := s.query(ctx, sqlhelp.GroupedTables())
	if err != nil { // the file has no descriptions; any other error occurs again
		return s.allTables(ctx, width, false)
	}
	names := map[string][]string{}
	for _, row := range r.texts(tableCell)[1:] {
		names[row[2]] = append(names[row[2]], row[0])
	}
	if isGroup {
		_, err = fmt.Fprintln(s.out, screen.Wrap(strings.Join(names[group], " "), "  ", width))
		return err
	}
	_, err = io.WriteString(s.out, overview(names))
	return err
}

// overview takes the names in each group.
func overview(names map[string][]string) string {
	var b strings.Builder
	b.WriteString("Start with these. To see the columns of one, run .describe NAME\n")
	for _, t := range sqlhelp.Core {
		if slices.Contains(names["core"], t.Name) {
			fmt.Fprintf(&b, "  %-15s %s\n", t.Name, t.Summary)
		}
	}
	b.WriteString("\nTo list the others, run .tables GROUP or .tables all\n")
	for _, g := range sqlhelp.Groups {
		if count := len(names[g.Name]); count > 0 {
			fmt.Fprintf(&b, "  %-15s %s\n", fmt.Sprintf("%s (%d)", g.Name, count), g.Summary)
		}
	}
	return b.String()
}

func (s *Shell) allTables(ctx context.Context, width int, withTemporary bool) error {
	var b strings.Builder
	const (
		isResource = `name || '_row' IN (SELECT name FROM kuberow_schema)`
		isStored   = `name IN (SELECT name FROM sqlite_schema)`
	)
	groups := []struct{ title, condition string }{
		{"Tables", `type = 'table' AND name NOT LIKE 'sqlite%'`},
		{"Views", `type = 'view' AND name NOT GLOB '*_row' AND NOT ` + isResource + ` AND ` + isStored},
		{"Resource views, matching kubectl get", `type = 'view' AND ` + isResource},
		{"Temporary views of kuberow diagnose", `name NOT GLOB '*_row' AND NOT ` + isStored},
	}
	if !withTemporary {
		groups = groups[:len(groups)-1]
	}
	for _, group := range groups {
		names, err := s.column(ctx, `SELECT name FROM kuberow_schema WHERE `+group.condition+` ORDER BY name`)
		if err != nil {
			return err
		}
		fmt.Fprintf(&b, "%s:\n%s\n", group.title, screen.Wrap(strings.Join(names, " "), "  ", width))
	}
	fmt.Fprintln(&b, screen.Wrap("To begin, run SELECT * FROM start_here; or .describe NAME", "", width))
	_, err := io.WriteString(s.out, b.String())
	return err
}
