package ripple

// The texts of single writes, which ripple, why and the web UI share.

import (
	"context"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
)

// did is what happened in one word, such as created, terminating or changed.
func (r *Row) did() string {
	if r.Version == 1 {
		return r.Creation()
	}
	return r.word()
}

// Change says what an update changed, such as "replicas 2 → 3", in a long and a short form. Both are empty for a
// creation, a deletion, a Secret, or most rows that are compacted.
func Change(ctx context.Context, db sqlx.QueryerContext, r *Row) (long, short string, err error) {
	switch {
	case r.ID == 0 && r.word() == "terminating": // its request tells that
		return r.word(), r.word(), nil
	case r.ID == 0 || r.Version <= 1 || strings.HasPrefix(r.Key, "/registry/secrets/"):
		return "", "", nil
	case r.Status != "":
		return r.podNews(), r.podNews(), nil
	case r.word() == "terminating":
		return r.word(), r.word(), nil
	}
	now, was, err := r.redactedValues(ctx, db, r.PrevID, r.ID)
	if err != nil {
		return "", "", err
	}
	if text := (&Line{Row: *r, News: r.news()}).newProgress(was, now); text != "" {
		return text, text, nil
	}
	g, err := r.summarize(ctx, db, r.PrevID, r.ID)
	if err != nil {
		return "", "", err
	}
	for i, p := range g {
		g[i] = phrase{screen.Cut(p.long, longestChange), screen.Cut(p.short, longestChange)}
	}
	return g.long(mostWords), g.short(), nil
}

// longestChange keeps a large value out of a chain of causes.
const longestChange = 100

// summarize compares two rows of an object of r's kind.
func (r *Row) summarize(ctx context.Context, db sqlx.QueryerContext, before, after int64) (gist, error) {
	now, was, err := r.redactedValues(ctx, db, before, after)
	if err != nil {
		return nil, err
	}
	if len(was) == 0 {
		return gist{{"changed (" + earlierGone + ")", "changed (compacted)"}}, nil
	}
	owners, err := changedOwners(ctx, db, before, after)
	return r.gistOf(append(Compare(was, now), owners...)), err
}

// gistOf has the usual terms for what the control plane does to a pod.
func (r *Row) gistOf(fields []Field) gist {
	value := func(path string) string {
		if i := slices.IndexFunc(fields, func(f Field) bool { return f.Path == path }); i >= 0 {
			return fields[i].Now
		}
		return ""
	}
	switch {
	case r.Kind != "Pod":
	case value("spec.nodeName") != "":
		return gist{{"on " + value("spec.nodeName"), "scheduled"}}
	case value("status.nominatedNodeName") != "":
		return gist{{"nominated for " + value("status.nominatedNodeName"), "nominated"}}
	case value("status.conditions[PodScheduled].reason") == "Unschedulable":
		return gist{{"unschedulable", "unschedulable"}}
	case value("status.conditions[Ready].status") == "False":
		return gist{{"not ready", "not ready"}}
	}
	return gistOf(fields)
}

// describeDeletion adds what holds a terminating object, or who requested a deletion that this ripple only completed.
func (l *Line) describeDeletion(ctx context.Context, db sqlx.QueryerContext) (notes []string, err error) {
	if l.word() == "terminating" && l.Kind != "Pod" && len(l.Rows) == 1 {
		now, _, err := values(ctx, db, 0, l.ID)
		finalizers := parseVersion(now).holds()
		if err != nil || len(finalizers) == 0 {
			return nil, err
		}
		return []string{", held by " + strings.Join(finalizers, ", "), ", held"}, nil
	}
	if l.Version != 0 {
		return nil, nil
	}
	var users []string
	for _, id := range l.Rows {
		request, err := deletionRequest(ctx, db, id)
		if err != nil || request == nil || request.Origin == l.Origin {
			return nil, err
		}
		users = append(users, request.requester())
	}
	if len(slices.Compact(users)) > 1 {
		return []string{", as requested earlier"}, nil
	}
	return []string{", as " + users[0] + " requested earlier", " for " + users[0]}, nil
}

// requester names a user, or a controller.
func (r *Row) requester() string {
	if r.Foreign() {
		return r.User
	}
	return r.Writer()
}

// withObject puts forms that name the object before texts that do not. A generated name is known by its suffix.
func (l *Line) withObject(texts ...string) []string {
	if !l.apart {
		return texts
	}
	return append([]string{l.name() + " " + texts[0], l.nickname() + " " + texts[0]}, texts...)
}

// generatedSuffix is the length of what the server appends to metadata.generateName.
const generatedSuffix = 5

// nickname shortens the name of a controller's pod to the part that differs from its siblings'.
func (r *Row) nickname() string {
	name := r.name()
	if i := strings.LastIndexByte(name, '-'); r.Kind == "Pod" && i > generatedSuffix && len(name)-i-1 == generatedSuffix {
		return "…" + name[i+1:]
	}
	return name
}
