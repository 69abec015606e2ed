package cli

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/lab"
)

type gradeOptions struct {
	csv, json, gradescope        bool
	roster, column, output       string
	scale, decisions             string
	timeout                      time.Duration
	feedback, students, deadline string
	releaseHidden                bool
	latePenalty                  float64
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
	f.StringVarP(&o.output, "output", "o", "", "File for the filled-in gradebook (default: ROSTER-graded.csv)")
	f.StringVar(&o.scale, "scale", "auto", "Scale the scores to this maximum; auto is the gradebook's, if it states one")
	f.StringVar(&o.decisions, "decisions", "", "Apply your points and overrides from this CSV file, and add rows to fill in")
	f.DurationVar(&o.timeout, "timeout", 10*time.Second, "Time limit for grading one submission")
	f.StringVar(&o.feedback, "feedback", "", "Write each student's feedback to a file in this folder")
	f.BoolVar(&o.releaseHidden, "release-hidden", false, "Include hidden criteria in feedback files and the gradebook's comments")
	f.StringVar(&o.students, "students", "", "Whether a folder of manifests is the work of one student or of many (default: detected)")
	f.StringVar(&o.deadline, "deadline", "", "Grade each clone's last commit up to this time, such as \"2027-03-01 23:59\"")
	f.Float64Var(&o.latePenalty, "late-penalty", 0, "Percentage of the score that each day late costs; enter the days in --decisions")
	for _, name := range []string{"feedback", "release-hidden", "students", "deadline", "late-penalty"} {
		c.MarkFlagsMutuallyExclusive(name, "gradescope")
	}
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
	grading, err := o.grading(c, l, args[1])
	if err != nil {
		return err
	}
	gradebook := grading.Gradebook
	decisions := grading.Decisions
	maximum, err := o.maximum(gradebook)
	if err != nil {
		return err
	}
	var feedback *lab.FeedbackFolder
	if o.feedback != "" {
		grading.Feedback = !o.releaseHidden
		if feedback, err = l.OpenFeedback(o.feedback, args[1], grading.Cache); err != nil {
			return err
		}
	}
	var class *lab.Class
	if o.gradescope {
		class, err = l.GradeOne(c.Context(), args[1], grading)
	} else {
		class, err = l.GradeWith(c.Context(), args[1], grading)
	}
	if c.Context().Err() != nil {
		return errors.New("grading was interrupted, and no scores were written; run the command again to continue")
	}
	if o.gradescope && errors.Is(err, lab.ErrNoSubmissions) { // the student's mistake, which results.json explains
		c.PrintErrln(err)
		class = &lab.Class{}
		err = nil
	}
	if err == nil && decisions != nil {
		err = l.Decide(class, decisions)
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
	if !o.releaseHidden {
		l.Hide(class)
	}
	if gradebook != nil {
		err = gradebook.Fill(class, c.ErrOrStderr())
	}
	if feedback != nil {
		err = errors.Join(err, feedback.Write(class, c.ErrOrStderr()))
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

// grading checks the flags, and opens their files.
func (o *gradeOptions) grading(c *cobra.Command, l *lab.Lab, submissions string) (g lab.Grading, err error) {
	g = lab.Grading{Timeout: o.timeout, Students: lab.Students(o.students), LatePenalty: o.latePenalty}
	switch {
	case !slices.Contains([]lab.Students{lab.Unstated, lab.One, lab.Many}, g.Students):
		return g, misuse(c, "--students must be one or many, not %q", o.students)
	case !l.Manifests && (o.students != "" || o.deadline != ""):
		return g, misuse(c, "--students and --deadline require a lab that is answered with manifests")
	case math.IsNaN(o.latePenalty) || o.latePenalty < 0 || o.latePenalty > 100:
		return g, misuse(c, "--late-penalty must be a percentage from 0 to 100")
	case o.latePenalty > 0 && o.decisions == "":
		return g, misuse(c, "--late-penalty requires --decisions, in which you enter the days")
	case o.releaseHidden && o.feedback == "" && o.roster == "":
		return g, misuse(c, "--release-hidden requires --feedback or --roster")
	}
	if c.Flags().Changed("deadline") {
		if g.Deadline, err = parseDeadline(o.deadline); err != nil {
			return g, err
		}
	}
	if l.Manifests && !c.Flags().Changed("timeout") {
		g.Timeout = lab.ManifestTimeout
	}
	if !o.gradescope {
		g.Progress = func(done, all int) { showGradingProgress(c.ErrOrStderr(), done, all) }
		g.Cache = lab.OpenCache(submissions)
	}
	if o.roster != "" {
		if g.Gradebook, err = l.OpenGradebook(o.roster, o.column, o.output, submissions, g.Cache); err != nil {
			return g, err
		}
	}
	if o.decisions != "" {
		g.Decisions, err = lab.OpenDecisions(o.decisions, submissions)
	}
	return g, err
}

// parseDeadline reads a time without a zone as local. A time without seconds includes its whole minute.
func parseDeadline(text string) (time.Time, error) {
	for layout, rest := range map[string]time.Duration{"2006-01-02 15:04": 59 * time.Second, "2006-01-02 15:04:05": 0} {
		for _, zone := range []string{"", "Z07:00", " Z07:00"} {
			if at, err := time.ParseInLocation(layout+zone, strings.Replace(text, "T", " ", 1), time.Local); err == nil {
				return at.Add(rest), nil
			}
		}
	}
	return time.Time{}, Usage(`invalid --deadline %q; write "2027-03-01 23:59" for local time, or 2027-03-01T23:59+01:00`, text)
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
		class.PrintRemedies(log)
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
