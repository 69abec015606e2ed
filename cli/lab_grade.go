package cli

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/lab"
)

type gradeOptions struct {
	csv, json, gradescope  bool
	roster, column, output string
	scale, decisions       string
	timeout                time.Duration
}

func labGrade() *cobra.Command {
	var o gradeOptions
	c := &cobra.Command{
		Use: "grade EXERCISE SUBMISSIONS", Short: "Grade submissions",
		Long: `Grade one submission, a folder, or an archive as an LMS produces it. Students are identified
by the contents of their files, and every skipped file is listed. The exit status is 1 if the lab's
grading query fails or times out.

If the lab is answered with manifests, SUBMISSIONS is a student's repository, a folder of them, or an
LMS's archive, and --timeout defaults to 2m. See kuberow docs grading-manifests.

EXERCISE is what was assigned:
` + whichExercise,
		Example: `  kuberow lab grade repair submissions.zip --roster gradebook.csv
  kuberow lab grade repair monday/ --csv > monday.csv
  kuberow lab grade lesson-19 monday/
  kuberow lab grade ./shop shop-submissions/`,
		Args: exactly(2, "an exercise and a file or folder of submissions"),
		RunE: o.run,
	}
	f := c.Flags()
	f.BoolVar(&o.csv, "csv", false, "Print CSV with one row per submission")
	f.BoolVar(&o.json, "json", false, "Print JSON, including observed values and hints")
	f.BoolVar(&o.gradescope, "gradescope", false, "Print Gradescope's results.json for one student's upload")
	f.StringVar(&o.roster, "roster", "", "Fill in a copy of this exported gradebook (CSV), and list missing students")
	f.StringVar(&o.column, "column", "", "Gradebook column to fill in (default: the lab's name, Grade, or a new one)")
	f.StringVarP(&o.output, "output", "o", "", "New file for the filled-in gradebook (default: ROSTER-graded.csv)")
	f.StringVar(&o.scale, "scale", "auto", "Scale the scores to this maximum; auto is the gradebook's, if it states one")
	f.StringVar(&o.decisions, "decisions", "", "Apply your points and overrides from this CSV file, and add rows to fill in")
	f.DurationVar(&o.timeout, "timeout", 10*time.Second, "Time limit for grading one submission")
	c.MarkFlagsMutuallyExclusive("csv", "json", "gradescope")
	c.MarkFlagsMutuallyExclusive("roster", "gradescope")
	return c
}

func (o *gradeOptions) run(c *cobra.Command, args []string) error {
	if o.roster == "" && (o.column != "" || o.output != "") {
		return misuse(c, "--column and --output require --roster")
	}
	e, err := exercise.OpenToGrade(c.Context(), args[0])
	if err != nil {
		return err
	}
	l, err := e.Grader()
	if err != nil {
		return err
	}
	var gradebook *lab.Gradebook
	if o.roster != "" {
		if gradebook, err = l.OpenGradebook(o.roster, o.column, o.output); err != nil {
			return err
		}
	}
	maximum, err := o.maximum(gradebook)
	if err != nil {
		return err
	}
	var decisions *lab.Decisions
	if o.decisions != "" {
		if decisions, err = lab.OpenDecisions(o.decisions, args[1]); err != nil {
			return err
		}
	}
	class, err := o.grade(c, l, gradebook, args[1])
	if c.Context().Err() != nil {
		return errors.New("grading was interrupted, and no scores were written; run the command again")
	}
	if o.gradescope && errors.Is(err, lab.ErrNoSubmissions) { // the student's mistake, which results.json explains
		c.PrintErrln(err)
		class = &lab.Class{}
		err = nil
	}
	if err == nil && decisions != nil {
		err = l.Decide(c.Context(), class, decisions)
	}
	var afterReport strings.Builder
	var notUpdated error // a spreadsheet may have locked the file, which changes no score
	if err == nil && decisions != nil {
		notUpdated = decisions.Update(class, &afterReport)
	}
	if err == nil && maximum > 0 {
		err = class.Scale(maximum)
	}
	if err != nil {
		return err
	}
	if err := o.print(class, c.OutOrStdout(), c.ErrOrStderr()); err != nil {
		return err
	}
	if gradebook != nil {
		err = gradebook.Fill(class, c.ErrOrStderr())
	}
	c.PrintErr(afterReport.String())
	o.explainUndecided(c, class)
	return errors.Join(class.Err(), err, notUpdated)
}

func (o *gradeOptions) explainUndecided(c *cobra.Command, class *lab.Class) {
	switch {
	case o.gradescope || !class.HasUndecided():
	case o.decisions == "":
		c.PrintErrln("\nSome scores are withheld. To decide them, add --decisions decisions.csv, and fill in that file.")
	default:
		c.PrintErrf("\nSome scores are withheld. Fill in the points in %s, and run this command again.\n", o.decisions)
	}
}

func (o *gradeOptions) grade(c *cobra.Command, l *lab.Lab, gradebook *lab.Gradebook, path string) (*lab.Class, error) {
	if l.Manifests && !c.Flags().Changed("timeout") {
		o.timeout = lab.ManifestTimeout
	}
	if o.gradescope {
		return l.GradeOne(c.Context(), path, o.timeout)
	}
	progress := func(done, all int) { showGradingProgress(c.ErrOrStderr(), done, all) }
	return l.GradeFor(c.Context(), gradebook, path, o.timeout, progress)
}

// maximum returns what --scale asks for, or 0.
func (o *gradeOptions) maximum(gradebook *lab.Gradebook) (float64, error) {
	switch points, err := strconv.ParseFloat(o.scale, 64); {
	case o.scale == "auto" && gradebook == nil:
		return 0, nil
	case o.scale == "auto":
		return gradebook.Maximum(), nil
	case err == nil && points >= 0.01 && points <= 1e6:
		return points, nil
	}
	return 0, Usage("invalid --scale %q; expected auto, or a number from 0.01 to 1000000", o.scale)
}

func (o *gradeOptions) print(class *lab.Class, out, log io.Writer) (err error) {
	switch {
	case o.csv:
		err = class.CSV(out)
	case o.json:
		err = class.JSON(out)
	case o.gradescope:
		err = class.Gradescope(out)
	case len(class.Handins) == 1:
		class.Handins[0].One(out)
	default:
		class.Table(out) // includes the skipped files
		return nil
	}
	class.PrintSkipped(log)
	return err
}

// showGradingProgress updates one line on a terminal, and otherwise prints a line now and then.
func showGradingProgress(out io.Writer, done, all int) {
	const every = 20
	switch terminal := screen.Of(out).Terminal; {
	case terminal && done == all:
		fmt.Fprint(out, "\r\x1b[K")
	case terminal:
		fmt.Fprintf(out, "\r%d of %d graded", done, all)
	case done%every == 0:
		fmt.Fprintf(out, "%d of %d graded\n", done, all)
	}
}
