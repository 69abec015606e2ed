package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/cobra"

	"kuberow/internal/base/errno"
	"kuberow/internal/base/screen"
	"kuberow/internal/model/importgaps"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/diagnose"
)

type diagnoseOptions struct{ dir, namespace, at, output string }

func diagnoseCommand() *cobra.Command {
	var o diagnoseOptions
	c := &cobra.Command{
		Use: "diagnose [KIND/NAME]", Short: "Explain what is failing, why, and since which write",
		Long: `Print each cause of a failure once, with the write that introduced it, a command to check it, and the
objects that it affects. Without KIND/NAME, it covers all namespaces, or the one that -n names.

It exits with status 1 if it finds a problem, and with 2 if an error prevents the diagnosis. It reads only the
database. Its rules are views in kuberow sql: SELECT * FROM object_problems.

--at takes ` + moments + `.`,
		Example: "  kuberow diagnose\n  kuberow diagnose deployment/web -n shop\n  kuberow diagnose --at -5m -o json",
		Args: func(c *cobra.Command, args []string) error {
			if o.output != "text" && o.output != "json" {
				return misuse(c, "unknown output format %q; use text or json", o.output)
			}
			if len(args) == 0 {
				return nil
			}
			return oneObject(c, args)
		},
		RunE: func(c *cobra.Command, args []string) error {
			err := withDatabase(&o.dir, o.run)(c, args)
			if err == nil || errors.As(err, new(ExitStatus)) || errno.BrokenPipe(err) {
				return err
			}
			return UsageError{err} // status 1 means a finding
		},
	}
	dataDir(c, &o.dir)
	c.Flags().StringVarP(&o.namespace, "namespace", "n", "",
		"Namespace to diagnose (default: all; for KIND/NAME, default)")
	c.Flags().StringVar(&o.at, "at", "now", "Revision or time to diagnose at")
	c.Flags().StringVarP(&o.output, "output", "o", "text", "Output format: text or json")
	c.Flags().BoolP("all-namespaces", "A", false, "Diagnose all namespaces, which is the default")
	return cleansUpOnBrokenPipe(c)
}

func (o *diagnoseOptions) run(c *cobra.Command, db *sqlx.DB, args []string) error {
	ctx := c.Context()
	current := db // a copy from within a gap does not know of it
	var periods []importgaps.Period
	needsCopy := o.at != "now"
	if needsCopy {
		moment, err := momentIn(c, db, o.at)
		if err != nil {
			return err
		}
		periods = append(periods, importgaps.Period{From: moment.Wanted, To: moment.Wanted})
		if db, err = datadir.OpenAt(ctx, o.dir, moment); err != nil {
			return err
		}
		defer func() { _ = db.Close() }()
	}
	options, err := o.scope(ctx, db, args)
	if err != nil {
		return err
	}
	options.Logs = !needsCopy // logs have no history
	report, err := diagnose.Run(ctx, db, options)
	if errors.Is(err, diagnose.ErrNotFound) {
		namespace := cmp.Or(o.namespace, "default")
		return errors.Join(warnOfAbsence(c, current, objectOf(args), namespace), fmt.Errorf(
			"%s %s; check its name and namespace (-n)", objectOf(args), absence(ctx, db, objectOf(args), namespace)))
	}
	if err != nil {
		return err
	}
	if err := warnOfGaps(c, current, append(periods, beforeCauses(report)...)...); err != nil {
		return err
	}
	if c.Flags().Changed("data-dir") {
		nameDataDir(report, o.dir)
	}
	if err := o.print(c.OutOrStdout(), report); err != nil {
		return err
	}
	if len(report.Findings) > 0 {
		return ExitStatus(1)
	}
	return nil
}

// nameDataDir keeps a pasted command that changes a cluster from reaching another one.
func nameDataDir(report *diagnose.Report, dir string) {
	for _, f := range report.Findings {
		for _, d := range f.Details {
			if d.Topic == "Run" {
				d.Lines[0] += " --data-dir " + screen.QuotePath(dir)
			}
		}
	}
}

// scope rejects a misspelled namespace, which would otherwise look healthy.
func (o *diagnoseOptions) scope(ctx context.Context, db *sqlx.DB, args []string) (diagnose.Options, error) {
	if len(args) > 0 {
		key, err := datadir.KeyOf(ctx, db, cmp.Or(o.namespace, "default"), objectOf(args))
		return diagnose.Options{Key: key}, err
	}
	var exists bool
	err := db.GetContext(ctx, &exists,
		`SELECT ?1 = '' OR EXISTS (SELECT * FROM live WHERE key = '/registry/namespaces/' || ?1)`, o.namespace)
	if err == nil && !exists {
		err = fmt.Errorf("namespace %q %s", o.namespace, absence(ctx, db, "namespace/"+o.namespace, ""))
	}
	return diagnose.Options{Namespace: o.namespace}, err
}

// absence returns the words for a KIND/NAME that the database does not have.
func absence(ctx context.Context, db *sqlx.DB, object, namespace string) string {
	kind, _, _ := strings.Cut(object, "/")
	r, kindErr := datadir.Kind(ctx, db, kind)
	known, err := importgaps.Load(ctx, db, 0)
	if kindErr == nil && err == nil && known.IsDumped(importgaps.Name(r.Group, r.Name), namespace) {
		return "is not in the dump"
	}
	return "not found"
}

// beforeCauses returns the time just before each write that a finding names.
func beforeCauses(report *diagnose.Report) (periods []importgaps.Period) {
	for _, f := range report.Findings {
		if f.Since != nil {
			periods = append(periods, beforeWrite(f.Since.Time))
		}
	}
	return periods
}

func (o *diagnoseOptions) print(out io.Writer, report *diagnose.Report) error {
	if o.output == "text" {
		_, err := io.WriteString(out, report.Text(screen.Of(out)))
		return err
	}
	encoded, err := json.MarshalIndent(report, "", "  ")
	if err == nil {
		_, err = fmt.Fprintln(out, screen.PlainJSON(string(encoded)))
	}
	return err
}

// suggestDiagnosis points to kuberow diagnose if an object is failing. It is only advice, so it ignores errors.
func suggestDiagnosis(c *cobra.Command, db *sqlx.DB, key, object, namespace string) {
	if isSteadyPod(c.Context(), db, key) { // a diagnosis would be a third of the command's time
		return
	}
	if isFailing, err := diagnose.IsFailing(c.Context(), db, key); err != nil || !isFailing {
		return
	}
	command := "kuberow diagnose " + object
	if namespace != "default" {
		command += " -n " + namespace
	}
	c.PrintErrf("%s has a problem. To see why, run: %s\n", screen.Plain(object), screen.Plain(command))
}

// isSteadyPod reports whether a key names a pod that is ready, and has neither restarted nor been deleted.
// In a cluster with NetworkPolicies, even such a pod may be cut off.
func isSteadyPod(ctx context.Context, db *sqlx.DB, key string) (steady bool) {
	err := db.GetContext(ctx, &steady, `
		SELECT c.value ->> 'status' = 'True' AND kv.value ->> '$.metadata.deletionTimestamp' IS NULL
			AND CAST(kv.value AS TEXT) NOT GLOB '*"restartCount":[1-9]*'
			AND NOT EXISTS (SELECT * FROM live AS policy WHERE policy.key GLOB '/registry/networkpolicies/*')
		FROM live JOIN kv USING (id), json_each(kv.value, '$.status.conditions') AS c
		WHERE live.key = ? AND live.resource = 'pods' AND c.value ->> 'type' = 'Ready'`, key)
	return err == nil && steady
}
