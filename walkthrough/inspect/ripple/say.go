package ripple

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/redact"
)

// What a line says: the kind and the name of what is new or gone, for a pod on a node the words of kubectl, and of any
// other change the field that tells it, with both values.

// word is what happened, for rows that need no look at the object.
func (r *Row) word() string {
	switch {
	case r.Version == 1:
		return ""
	case r.Version == 0:
		return "deleted"
	case r.Verb == "delete", strings.HasSuffix(r.Path, "/eviction"):
		return "terminating"
	case strings.HasSuffix(r.Path, "/binding"):
		return "scheduled"
	}
	return "changed"
}

// say gives the text of a line, and shorter ones for where it does not fit.
func (l *Line) say(ctx context.Context, db sqlx.QueryerContext) ([]string, error) {
	texts, err := l.describe(ctx, db)
	note := ""
	switch {
	case l.Inferred && l.updates >= manyUpdates:
		note = fmt.Sprintf(" (%d updates)", l.updates)
	case l.span >= longSpan:
		note = " over " + l.span.Round(time.Second).String()
	}
	for i := range texts {
		texts[i] += note
	}
	return texts, err
}

const (
	manyUpdates = 10              // of one object suggest a hot loop, which a single line would hide
	longSpan    = 5 * time.Second // makes the time of a line, which is that of its first row, misleading for the last
)

func (l *Line) describe(ctx context.Context, db sqlx.QueryerContext) ([]string, error) {
	if l.Rounds > 0 {
		return l.describeRounds(ctx, db)
	}
	if texts, err := l.describeReplicaSet(ctx, db); err != nil || texts != nil {
		return texts, err
	}
	plain, err := l.describeWrite(ctx, db)
	if err != nil {
		return nil, err
	}
	notes, err := l.describeDeletion(ctx, db)
	var texts []string
	for _, note := range notes {
		for _, text := range plain {
			texts = append(texts, text+note)
		}
	}
	return append(texts, plain...), err
}

func (l *Line) describeWrite(ctx context.Context, db sqlx.QueryerContext) ([]string, error) {
	word, n := cmp.Or(l.Disruption, l.word()), len(l.Rows)
	if n == 1 {
		if damage, err := l.damage(ctx, db, l.Were[0]); err != nil || damage != "" {
			return []string{l.short() + " " + damage, l.name() + " " + damage, damage}, err
		}
	}
	switch {
	case l.Kind == "Secret" && word == "changed": // not to what: a ripple is shown to others, on the page or in a file that is passed on
		if n > 1 {
			return l.changedSecrets(ctx, db)
		}
		return []string{"Secret " + l.name() + " changed", l.name() + " changed"}, nil
	case n > 1 && l.Status != "":
		return l.states(fmt.Sprintf(" ×%d", n)), nil
	case n > 1 && word == "scheduled":
		return []string{fmt.Sprintf("scheduled ×%d", n)}, nil
	case n > 1 && word == "changed":
		return l.changes(ctx, db)
	case n > 1 && word == "":
		return []string{fmt.Sprintf("%s ×%d", l.Kind, n)}, nil
	case n > 1:
		text := fmt.Sprintf("%s ×%d", word, n)
		return []string{l.Kind + " " + text, text}, nil
	case l.Status != "":
		return l.withObject(l.states("")...), nil
	case word != "changed" && word != "scheduled":
		text := strings.TrimSpace(l.name() + " " + word)
		if short := strings.TrimSpace(l.nickname() + " " + word); short != text {
			return []string{"Pod " + text, "Pod " + short, short, strings.TrimSpace("Pod " + word)}, nil
		}
		return []string{l.Kind + " " + text, text, strings.TrimSpace(l.Kind + " " + word)}, nil
	}
	now, was, err := l.redactedValues(ctx, db, l.Were[0], l.Rows[0])
	if err != nil {
		return nil, err
	}
	if word == "scheduled" {
		var pod struct{ Spec struct{ NodeName string } }
		err := json.Unmarshal(now, &pod)
		return l.withObject("on " + pod.Spec.NodeName), err
	}
	if text := l.newProgress(was, now); text != "" && (l.Named || l.Kind == "Node") {
		return []string{l.name() + ": " + text, text}, nil
	} else if text != "" {
		return []string{text}, nil
	}
	g, err := l.summarize(ctx, db, l.Were[0], l.Rows[0])
	if err != nil {
		return nil, err
	}
	if len(g) > 1 {
		return l.several(g), nil
	}
	long := cmp.Or(g.long(1), word)
	short := cmp.Or(g.short(), word)
	return []string{l.Kind + " " + l.name() + " " + long, l.name() + " " + long, l.name() + " " + short, long, short}, nil
}

// states returns a pod's state, and a shorter form that keeps only its readiness or its restart.
func (l *Line) states(suffix string) []string {
	if l.Restart != "" {
		count, _, _ := strings.Cut(l.Restart, " after ")
		return []string{l.podNews() + suffix, l.Restart + suffix, count + suffix}
	}
	return slices.Compact([]string{l.state() + suffix, strings.TrimPrefix(l.state(), "Running, ") + suffix})
}

// several words a change of more than one thing: all of them where they are few and there is room, else how many more there are.
func (l *Line) several(g gist) (texts []string) {
	long := g[0].long
	short := g[0].short
	if len(g) <= toldChanges {
		all := g.long(toldChanges)
		texts = append(texts, l.Kind+" "+l.name()+" "+all, l.name()+" "+all)
	}
	rest := fmt.Sprintf(" and %d more", len(g)-1)
	return append(texts, l.Kind+" "+l.name()+" "+long+rest, l.name()+" "+long+rest, l.name()+" "+short+rest, long+rest, short+rest,
		fmt.Sprintf("%d fields changed", len(g)))
}

// compared is how many objects of a line are looked at, and told how many changes of them.
const compared, toldChanges = 20, 3

// changes words what happened to several objects: ReplicaSet replicas 3 → 4, replicas 2 → 0.
func (l *Line) changes(ctx context.Context, db sqlx.QueryerContext) ([]string, error) {
	texts := []string{fmt.Sprintf("%s changed ×%d", l.Kind, len(l.Rows))}
	if len(l.Rows) > compared {
		return texts, nil
	}
	var said []string
	for i, id := range l.Rows {
		g, err := l.summarize(ctx, db, l.Were[i], id)
		if err != nil {
			return nil, err
		}
		if long := cmp.Or(g.long(1), "changed"); !slices.Contains(said, long) {
			said = append(said, long)
		}
	}
	all := strings.Join(said, ", ")
	if len(said) == 1 {
		all += fmt.Sprintf(" ×%d", len(l.Rows))
	}
	if len(said) <= toldChanges {
		texts = append([]string{l.Kind + " " + all, all}, texts...)
	}
	return texts, nil
}

// redactedValues is values without Secret data, because ripples appear on the class port and in saved pages.
func (r *Row) redactedValues(
	ctx context.Context, db sqlx.QueryerContext, before, after int64,
) (now, was []byte, err error) {
	now, was, err = values(ctx, db, before, after)
	hide := func(value []byte) []byte {
		return redact.SharedValue(ctx, redact.Value(r.Key, redact.KnownIn(ctx).Messages(value)), redact.Hide)
	}
	return hide(now), hide(was), err
}

// values reads two rows of an object: what it became, and what it was.
func values(ctx context.Context, db sqlx.QueryerContext, before, after int64) (now, was []byte, err error) {
	p, err := readPair(ctx, db, before, after)
	return p.now.text, p.was.text, err
}

// newProgress is progress, except for a state such as Bound or Ready that the write did not set.
func (l *Line) newProgress(was, now []byte) string {
	text := l.progress(now)
	isCount := strings.ContainsAny(text, "0123456789") // which reports on other objects, and claims no change
	if !isCount && (len(was) == 0 || text == l.progress(was)) {
		return ""
	}
	if isCount && strings.HasPrefix(l.Kind, "Endpoint") && text == l.progress(was) {
		old := readyAddresses(was)
		added := slices.DeleteFunc(readyAddresses(now), func(a string) bool { return slices.Contains(old, a) })
		if len(added) > 0 {
			return fmt.Sprintf("%s, %d replaced", text, len(added))
		}
	}
	return text
}

// readyAddresses reads an Endpoints or an EndpointSlice.
func readyAddresses(value []byte) (ready []string) {
	var o struct {
		Endpoints []struct {
			Addresses  []string
			Conditions struct{ Ready *bool }
		}
		Subsets []struct{ Addresses []struct{ IP string } }
	}
	_ = json.Unmarshal(value, &o) // progress has decoded it
	for _, e := range o.Endpoints {
		if e.Conditions.Ready == nil || *e.Conditions.Ready {
			ready = append(ready, strings.Join(e.Addresses, ","))
		}
	}
	for _, s := range o.Subsets {
		for _, address := range s.Addresses {
			ready = append(ready, address.IP)
		}
	}
	return ready
}

// progress is what an object says that tells of others: "2 of 3 ready"; "" for one that does not.
func (l *Line) progress(now []byte) string {
	var o struct {
		Spec   struct{ Replicas, Completions *int }
		Status struct {
			Phase                               string
			ReadyReplicas, Succeeded, Failed    int
			DesiredNumberScheduled, NumberReady int
			Conditions                          []struct{ Type, Status, Reason string }
			Active                              any
		}
	}
	if err := json.Unmarshal(now, &o); err != nil || !l.News {
		return ""
	}
	is := func(condition string) bool {
		for _, c := range o.Status.Conditions {
			if c.Type == condition {
				return c.Status == "True"
			}
		}
		return false
	}
	switch l.Kind {
	case "Deployment", "ReplicaSet", "StatefulSet", "ReplicationController":
		for _, c := range o.Status.Conditions {
			if c.Reason == "ProgressDeadlineExceeded" {
				return "rollout timed out"
			}
		}
		if o.Spec.Replicas != nil {
			return fmt.Sprintf("%d of %d ready", o.Status.ReadyReplicas, *o.Spec.Replicas)
		}
	case "DaemonSet":
		return fmt.Sprintf("%d of %d ready", o.Status.NumberReady, o.Status.DesiredNumberScheduled)
	case "Job":
		for _, end := range []string{"Complete", "Failed", "Suspended"} {
			if is(end) {
				return "Job " + strings.ToLower(end)
			}
		}
		if o.Spec.Completions != nil {
			text := fmt.Sprintf("%d of %d done", o.Status.Succeeded, *o.Spec.Completions)
			if o.Status.Failed > 0 {
				text += fmt.Sprintf(", %d failed", o.Status.Failed)
			}
			return text
		}
	case "CronJob":
		active, _ := o.Status.Active.([]any) // a Job has a number there
		return screen.Count(len(active), "Job") + " active"
	case "Node":
		return map[bool]string{true: "Ready", false: "NotReady"}[is("Ready")]
	case "Endpoints", "EndpointSlice":
		return screen.Count(len(readyAddresses(now)), "address")
	}
	return o.Status.Phase
}
