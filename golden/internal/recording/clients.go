package recording

import (
	"fmt"
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
)

// Another version of a client may write the same objects in another way: Helm 3 creates what Helm 4 applies. The
// replay then fails, and this file keeps its report readable. Nothing here affects a verdict.

const (
	clientsHeader = "# user-agent: "
	clientPattern = `[\w.-]{1,64}/v?\d[\w.+-]{0,64}`
)

var (
	clientSyntax  = lazyregexp.New(`^` + clientPattern + `$`)
	clientsSyntax = lazyregexp.New(`^` + clientsHeader + clientPattern + `( ` + clientPattern + `)*$`)
	// The defaults of net/http and client-go say nothing about a program's version.
	unversioned = lazyregexp.New(`^Go-http-client/|/v0\.0\.0`)
)

// clients returns the known clients and those of the run, such as "Helm/4.2.0".
func (r *Run) clients(known []string) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := slices.Clone(known)
	for _, c := range r.commands {
		for _, e := range c.exchanges {
			client, _, _ := strings.Cut(e.Header.Get("User-Agent"), " ")
			if !slices.Contains(all, client) && clientSyntax().MatchString(client) && !unversioned().MatchString(client) {
				all = append(all, client)
			}
		}
	}
	slices.Sort(all)
	return all
}

// ClientNotice returns a line to print above a report if the client may have changed, or else "".
func (f *File) ClientNotice(run *Run, report Report) string {
	only := func(these, others []string) string {
		return briefly(slices.DeleteFunc(slices.Clone(these), func(c string) bool { return slices.Contains(others, c) }))
	}
	current := run.clients(nil)
	was := only(f.clients, current)
	now := only(current, f.clients)
	switch {
	case now != "" && was != "":
		return fmt.Sprintf("Recorded with %s, but replayed with %s. Try the recorded client first.\n", was, now)
	case now != "" && slices.ContainsFunc(report, func(d difference) bool { return d.secondary }):
		return fmt.Sprintf("Replayed with %s. The file has other methods, and may be from another client.\n", now)
	}
	return ""
}

var contentTypeKey = headerKey("Content-Type")

// method returns the HTTP method, with the type of a patch.
func (r *request) method() string {
	method, _, _ := strings.Cut(r.head.text, " ")
	return method + " " + r.field(contentTypeKey)
}

// isPartial reports whether a request is a patch that leaves out the fields that stay the same.
func (r *request) isPartial() bool {
	patchType := r.field(contentTypeKey)
	return patchType != "" && !strings.Contains(patchType, "apply-patch")
}

// diffAcrossMethods is the fieldDiffer for two writes with different methods.
func diffAcrossMethods(w, g *request) fieldDiffer {
	return func(want, got []line, b varying.Bindings) []change {
		diff := diffAligned(want, got, b)
		if w.isPartial() == g.isPartial() {
			return diff
		}
		omitted := removed
		if w.isPartial() {
			omitted = added
		}
		return slices.DeleteFunc(diff, func(c change) bool { return c.side == omitted })
	}
}

// fieldsFirst summarizes a report in two parts: the failures and the fields of requests, and then everything else.
func (r Report) fieldsFirst() Report {
	var first, second Report
	for _, d := range r {
		if d.command == "" { // a failure
			first = append(first, d)
			continue
		}
		rest := d
		rest.secondary = true
		rest.changes = slices.DeleteFunc(slices.Clone(d.changes), func(c change) bool { return c.inBody })
		d.changes = slices.DeleteFunc(d.changes, func(c change) bool { return !c.inBody })
		if len(d.changes) > 0 {
			first = append(first, d)
		}
		if len(rest.changes) > 0 {
			second = append(second, rest)
		}
	}
	return append(first.summarized(), second.summarized()...)
}
