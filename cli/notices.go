package cli

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/internal/model/importgaps"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/ripple"
)

// The commands that read an imported cluster warn when what it lacks may affect their answer.

func printNotices(c *cobra.Command, notices []string) {
	for _, notice := range notices {
		if notice != "" {
			c.PrintErrln("kuberow: warning: " + screen.Plain(notice))
		}
	}
}

// warnOfGaps names the gaps of a recording that overlap the periods.
func warnOfGaps(c *cobra.Command, db *sqlx.DB, periods ...importgaps.Period) error {
	known, err := importgaps.Load(c.Context(), db, 0)
	if err == nil {
		printNotices(c, known.GapNotices(periods...))
	}
	return err
}

// beforeWrite returns the period in which a gap makes a write's time, author and cause doubtful. What changed during
// a gap is written when it ends.
func beforeWrite(at time.Time) importgaps.Period {
	return importgaps.Period{From: at.Add(-time.Minute), To: at}
}

// warnOfGapsInChain names the gaps that may have hidden a cause of KIND/NAME, or may hide its deletion or return.
func warnOfGapsInChain(c *cobra.Command, db *sqlx.DB, chain []ripple.Row, object, namespace string) error {
	if !datadir.IsImport(c.Context(), db) {
		return nil
	}
	kind, _, _ := strings.Cut(object, "/")
	r, err := datadir.Kind(c.Context(), db, kind)
	if err != nil {
		return err
	}
	now := time.Now()
	periods := []importgaps.Period{{From: now, To: now, Resource: importgaps.Name(r.Group, r.Name), Namespace: namespace}}
	for _, write := range chain {
		if write.Verb != "import" { // which does not claim to know when the object was created
			periods = append(periods, beforeWrite(time.Unix(0, write.At)))
		}
	}
	return warnOfGaps(c, db, periods...)
}

// warnOfAbsence says why KIND/NAME may have existed, although an import does not have it.
func warnOfAbsence(c *cobra.Command, db *sqlx.DB, object, namespace string) error {
	kind, _, _ := strings.Cut(object, "/")
	notices, err := historyNotices(c.Context(), db, kind, namespace, time.Time{})
	printNotices(c, notices)
	return err
}

// noticesAt returns the warnings for a command line that reads a moment. They are limited to the resources that it
// names, if it is kubectl's and names any.
func noticesAt(ctx context.Context, db *sqlx.DB, m datadir.Moment, command []string) ([]string, error) {
	known, err := importgaps.Load(ctx, db, m.Revision)
	if err != nil || !known.Imported {
		return nil, err
	}
	resources, namespace := kubectlScope(ctx, db, command)
	var notices []string
	var periods []importgaps.Period
	for _, resource := range resources {
		notices = append(notices, known.Lacks(resource, namespace))
		period := importgaps.Period{From: m.Wanted, To: m.Wanted, Resource: resource, Namespace: namespace}
		periods = append(periods, period)
	}
	if len(resources) == 0 {
		periods = []importgaps.Period{{From: m.Wanted, To: m.Wanted}}
		if unknown, _ := known.Summary(); len(unknown) > 0 {
			notices = append(notices, "the import may lack "+strings.Join(unknown, "; "))
		}
	}
	return append(notices, known.GapNotices(periods...)...), nil
}

// historyNotices returns the warnings for the history of a kind, which may be empty for all, since a time.
func historyNotices(ctx context.Context, db *sqlx.DB, kind, namespace string, since time.Time) ([]string, error) {
	known, err := importgaps.Load(ctx, db, 0)
	if err != nil || !known.Imported {
		return nil, err
	}
	period := importgaps.Period{From: since, To: time.Now(), Namespace: namespace}
	if kind == "" {
		return known.GapNotices(period), nil
	}
	r, err := datadir.Kind(ctx, db, kind)
	if err != nil {
		return nil, err
	}
	period.Resource = importgaps.Name(r.Group, r.Name)
	return append(known.GapNotices(period), known.Lacks(period.Resource, namespace)), nil
}

// kubectlScope returns the resources that kubectl get or describe would read, and their namespace or importgaps.All.
func kubectlScope(ctx context.Context, db *sqlx.DB, command []string) (resources []string, namespace string) {
	verb := slices.IndexFunc(command, func(word string) bool { return word == "get" || word == "describe" })
	isKubectl := func(word string) bool { return strings.HasSuffix(word, "kubectl") }
	if verb < 0 || !slices.ContainsFunc(command[:verb], isKubectl) {
		return nil, importgaps.All
	}
	namespace = "default"
	for i, word := range command[1:] {
		previous := command[i]
		switch {
		case previous == "-n" || previous == "--namespace":
			namespace = word
		case word == "-A" || strings.HasPrefix(word, "--all-namespaces"):
			namespace = importgaps.All
		case strings.HasPrefix(word, "--namespace="):
			namespace = strings.TrimPrefix(word, "--namespace=")
		case strings.HasPrefix(word, "-n"):
			namespace = strings.TrimLeft(word[len("-n"):], "=")
		case i >= verb && !strings.HasPrefix(word, "-"):
			kinds, _, _ := strings.Cut(word, "/")
			for kind := range strings.SplitSeq(kinds, ",") {
				if r, err := datadir.Kind(ctx, db, kind); err == nil { // any other word is a name or a flag's value
					resources = append(resources, importgaps.Name(r.Group, r.Name))
				}
			}
		}
	}
	return slices.Compact(resources), namespace
}
