package drill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
)

const (
	minWidth, maxWidth = 40, 80
	maxColumnLines     = 16
	maxValueLength     = 70
	divider            = " │ "

	catalogPolicy ref = "NetworkPolicy/catalog"
)

func widthOf(on screen.Screen) int {
	if on.Browser {
		return unwrapped
	}
	return max(minWidth, min(maxWidth, cmp.Or(on.Width, maxWidth)))
}

// review shows the writes of each fault beside the student's.
func (d *drill) review(on screen.Screen, changes []change) string {
	var b strings.Builder
	fixes := attribute(d.incidents, slices.DeleteFunc(slices.Clone(changes), change.isReset))
	columns := (widthOf(on) - len([]rune(divider))) / 2
	for n, i := range d.incidents {
		left := listChanges(i.changes, columns)
		right := listChanges(fixes[i], columns)
		if len(right) == 0 && i.Node != "" {
			right = wrap("No change to this file", columns)
		} else if len(right) == 0 {
			right = wrap("No change to this object", columns)
		}
		if on.Browser {
			b.WriteString(browserReview(on, n, i, right))
			continue
		}
		b.WriteString(heading(on, n, i))
		left = slices.Insert(left, 0, "WHAT BROKE IT")
		right = slices.Insert(right, 0, "YOUR FIX")
		rows := max(len(left), len(right))
		left = append(left, make([]string, rows)...)
		right = append(right, make([]string, rows)...)
		for row := range rows {
			padding := strings.Repeat(" ", columns-screen.Columns(left[row]))
			line := on.Paint(screen.Missing, left[row]) + padding + divider + on.Paint(screen.Good, right[row])
			b.WriteString(strings.TrimRight(line, " ") + "\n")
		}
		b.WriteString("\n")
	}
	if others := listChanges(fixes[nil], widthOf(on)); len(others) > 0 {
		title := "You also ran"
		if fixes[nil][0].isOnNode() {
			title = "You also changed"
		}
		if on.Browser {
			b.WriteString(browserChanges(on, title, others))
		} else {
			fmt.Fprintf(&b, "%s\n%s\n\n", on.Paint(screen.Strong, title), strings.Join(others, "\n"))
		}
	}
	if slices.ContainsFunc(changes, change.isReset) {
		b.WriteString(screen.Wrap("You reset files with kubeadm. On a real cluster, that also discards every "+
			"deliberate edit, and cannot repair the kubelet's unit. Practice finding the cause instead.",
			"", widthOf(on)) + "\n\n")
	}
	if slices.ContainsFunc(changes, func(c change) bool { return c.object == catalogPolicy && c.Now == deleted }) {
		b.WriteString(screen.Wrap("You deleted the NetworkPolicy that admitted only web to the catalog. Unless "+
			"another policy protects the catalog, every pod can now connect to it.", "", widthOf(on)) + "\n\n")
	}
	return b.String()
}

// solution shows the writes of each fault, and commands that repair it.
func (d *drill) solution(on screen.Screen, changes []change) string {
	var b strings.Builder
	for n, i := range d.incidents {
		if on.Browser {
			b.WriteString(browserFault(on, n, i))
		} else {
			b.WriteString(heading(on, n, i) + strings.Join(listChanges(i.changes, widthOf(on)), "\n"))
		}
		if i.undoneBy(changes) {
			b.WriteString("\n\nYou have undone this write. The sample fix is:\n")
		} else {
			b.WriteString("\n\nOne way to fix it:\n")
		}
		if on.Browser {
			b.WriteString(browserSolution(on, i))
			continue
		}
		b.WriteString(on.Paint(screen.Typed, strings.Join(i.solution(), "\n")) + "\n\n")
	}
	return b.String()
}

func heading(on screen.Screen, n int, i *incident) string {
	return on.Paint(screen.Strong, screen.Wrap(fmt.Sprintf("%d. %s", n+1, i.Cause), "", widthOf(on))) + "\n"
}

// listChanges returns lines that name each write, followed by its fields.
func listChanges(changes []change, columns int) (lines []string) {
	var revision int64
	var parent string
	for _, c := range changes {
		if c.isOnNode() {
			lines = append(lines, listFileChange(c, columns)...)
			continue
		}
		if c.by.Revision != revision {
			revision = c.by.Revision
			parent = ""
			title := fmt.Sprintf("rev %d: %s %s", revision, c.by.Command, strings.ToLower(string(c.object)))
			lines = append(lines, wrap(title, columns)...)
		}
		if c.Path == "" || c.isRestart() {
			continue
		}
		dir, name := splitPath(c.Path)
		if dir != parent && dir != "" {
			lines = append(lines, wrap("  "+dir+":", columns)...)
		}
		parent = dir
		if dir != "" {
			name = "  " + name
		}
		lines = append(lines, wrap("  "+describeField(name, c), columns)...)
	}
	if extra := len(lines) - maxColumnLines; extra > 1 {
		return append(lines[:maxColumnLines], wrap(fmt.Sprintf("(%d more lines)", extra), columns)...)
	}
	return lines
}

// splitPath separates a field's name from its parent. Fields of a pod template are relative to the pod's spec.
func splitPath(path string) (parent, name string) {
	path = strings.TrimPrefix(path, "spec.template.spec.")
	end := len(path)
	if strings.HasSuffix(path, "]") { // a key in brackets can contain dots
		end = max(0, strings.LastIndexByte(path, '['))
	}
	dot := strings.LastIndexByte(path[:end], '.')
	return path[:max(0, dot)], path[dot+1:]
}

func describeField(name string, c change) string {
	was := c.Was
	now := c.Now
	// In a file, skip to the first line that differs.
	if same := strings.LastIndexByte(was[:commonPrefix(was, now)], '\n'); same >= 0 {
		was = "…" + was[same+1:]
		now = "…" + now[same+1:]
	}
	was = screen.Cut(was, maxValueLength)
	now = screen.Cut(now, maxValueLength)
	switch {
	case was == "":
		return fmt.Sprintf("%s: %s (added)", name, now)
	case now == "":
		return fmt.Sprintf("%s: %s (removed)", name, was)
	}
	return fmt.Sprintf("%s: %s → %s", name, was, now)
}

// wrap escapes a line, and breaks it after a space, dot or slash if possible. Unlike [screen.Wrap], it cuts nothing.
func wrap(line string, columns int) []string {
	return screen.Fold(screen.Plain(line), "      ", "./", columns)
}
