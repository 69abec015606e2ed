package replay

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"kuberow/golden/internal/recording"
	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/diagnose"
)

// lookAhead is past the longest time for which diagnose takes a failure for a slow start.
const lookAhead = 11 * time.Minute

// examine finds what still fails after the last command. The user's own server gets only the commands' requests.
func (s *session) examine(ctx context.Context) error {
	s.run.Finish()
	c := s.cluster
	if c.running == nil || s.file.FindingsUnknown() && !s.Update && !s.file.OnDocker {
		return nil
	}
	if !s.file.OnDocker {
		if err := c.lookAhead(ctx); err != nil {
			return fmt.Errorf("advance the clock after the last command: %w", err)
		}
	}
	report, err := c.diagnose(ctx)
	if err != nil {
		return err
	}
	// What the simulator cannot run is listed with the stand-ins. It says nothing about the commands.
	s.findings = slices.DeleteFunc(report.Findings, func(f diagnose.Finding) bool { return f.Rule == notSimulatedRule })
	if s.file.OnDocker { // which failures show by now depends on timing
		return nil
	}
	var findings []recording.Finding
	var objects []any
	for _, f := range s.findings {
		text := strings.Split(strings.TrimSpace(describeFindings(f)), "\n")
		findings = append(findings, recording.Finding{Rule: f.Rule, Object: recording.InNamespace(f.Object(), f.Namespace), Text: text})
	}
	if len(findings) > 0 {
		if objects, err = c.generatedObjects(ctx); err != nil {
			return fmt.Errorf("read the generated names: %w", err)
		}
	}
	s.run.Diagnosed(findings, objects)
	return nil
}

// lookAhead first stops two controllers. Whether a CronJob is due depends on the time of day, and a failed Job must not
// expire before it is seen.
func (c *cluster) lookAhead(ctx context.Context) error {
	for _, controller := range []string{"cronjob-controller", "ttl-after-finished-controller"} {
		if err := c.suspend(ctx, controller, true); err != nil {
			return err
		}
	}
	c.running.Database() // which installs the view of the clock
	if err := datadir.Clock(ctx, filepath.Dir(c.running.Kubeconfig()), lookAhead, io.Discard); err != nil {
		return err
	}
	return c.settle(ctx)
}

// generatedObjects returns the metadata of the objects whose names the cluster may have chosen.
func (c *cluster) generatedObjects(ctx context.Context) (objects []any, err error) {
	const query = `SELECT json_group_array(json_object('metadata', value -> '$.metadata')) FROM live JOIN kv USING (id)
		WHERE resource <> 'events' AND json_valid(value)
			AND (value -> '$.metadata.generateName' IS NOT NULL OR value -> '$.metadata.ownerReferences' IS NOT NULL)`
	var text []byte
	if err := c.running.Database().GetContext(ctx, &text, query); err != nil {
		return nil, err
	}
	return objects, json.Unmarshal(text, &objects)
}

func describeFindings(findings ...diagnose.Finding) string {
	return (&diagnose.Report{Findings: findings}).Text(screen.Of(io.Discard))
}

// printFindings prints them in full, for an update and wherever a file cannot have them.
func (s *session) printFindings(f *recording.File) {
	var texts []string
	if len(s.findings) > 0 {
		texts = append(texts, describeFindings(s.findings...))
	}
	for _, replaced := range f.ReplacedSecrets() {
		texts = append(texts, strings.Join(replaced.Text, "\n")+"\n")
	}
	if texts != nil {
		text := screen.Escape(abridge(s.run.Hide(strings.Join(texts, "\n"))))
		fmt.Fprintf(s.Out, "Warning: these findings remain after the last command:\n\n%s\n", text)
	}
}

// printRecordedFindings is for a replay that has passed.
func (s *session) printRecordedFindings() {
	if s.file.OnDocker || s.file.FindingsUnknown() || s.cluster.running == nil {
		s.printFindings(s.file)
		return
	}
	found, gone := s.file.Findings(s.run)
	if found != nil {
		fmt.Fprintf(s.Out, "Findings as recorded: %s.\n", screen.Plain(strings.Join(found, ", ")))
	}
	if gone != nil {
		fmt.Fprintf(s.Out, "Findings that are gone, and that --update removes: %s.\n", screen.Plain(strings.Join(gone, ", ")))
	}
}
