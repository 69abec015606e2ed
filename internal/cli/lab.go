package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/user"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kuberow/walkthrough/lab"
	"kuberow/walkthrough/play"
	"kuberow/walkthrough/screen"
)

// Labs: what a student types, and what a teacher does.

const whichLab = "LAB is the name of a built-in lab, a folder, a zip file, or the URL of a Git repository."

func labCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "lab", Short: "Start, submit and grade lab exercises",
		Example: "  kuberow lab list\n  kuberow lab start repair\n  kuberow lab submit\n  kuberow lab grade repair monday/",
	}
	c.AddCommand(labList(), labStart(), labSubmit(), labReset(), labPack(), labGrade(), labTest(), labJudge())
	return c
}

func labList() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the built-in labs", Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return lab.List(c.OutOrStdout()) },
	}
}

func labStart() *cobra.Command {
	var student string
	c := &cobra.Command{
		Use: "start LAB", Short: "Start or resume a lab in a new shell",
		Long:    "Start or resume a lab in a new shell.\n" + whichLab + "\n\nThe task and the cluster are stored in the folder LAB-STUDENT.\nA lab's setup runs commands on your machine, so use only labs that you trust.",
		Example: "  kuberow lab start repair\n  kuberow lab start https://example.com/teacher/harbour.git --student ada",
		Args:    exactly(1, "a lab"),
		RunE: func(c *cobra.Command, args []string) error {
			if play.Inside() {
				return errors.New("a lesson or lab is already open in this shell; type exit first")
			}
			l, err := lab.Open(c.Context(), args[0])
			if err != nil {
				return err
			}
			if student == "" {
				if student, err = askForName(c.InOrStdin(), c.ErrOrStderr()); err != nil {
					return err
				}
			}
			return l.Work(c.Context(), student, screen.Of(os.Stdout), c.OutOrStdout())
		},
	}
	c.Flags().StringVar(&student, "student", "", "Your name, as your teacher knows it")
	return c
}

// askForName offers the one that the computer knows.
func askForName(in io.Reader, out io.Writer) (string, error) {
	if in == os.Stdin && !screen.Of(os.Stdin).Terminal {
		return "", errors.New("a student name is required; pass --student")
	}
	offer := ""
	if u, err := user.Current(); err == nil {
		name := strings.ToLower(u.Username[strings.LastIndex(u.Username, `\`)+1:]) // Windows has DOMAIN\ada
		if lab.CheckStudent(name) == nil {
			offer = " [" + name + "]"
		}
	}
	for {
		fmt.Fprintf(out, "Your name, as your teacher knows it%s: ", offer)
		name, ended := screen.Ask(in)
		if name = strings.ToLower(strings.Join(strings.Fields(name), ".")); name == "" { // Enter takes the offer
			name = strings.Trim(offer, " []")
		}
		err := lab.CheckStudent(name)
		if err == nil || ended != nil {
			return name, err
		}
		fmt.Fprintln(out, err)
	}
}

func labSubmit() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "submit", Short: "Write your submission file",
		Long: "Write the submission file STUDENT.handin. It contains the cluster's objects and their history.\nSecret values are replaced by hashes.",
		Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			name, size, err := lab.HandIn(c.Context(), dir, func(ctx context.Context, revision int64) (bool, error) { return hasSettled(ctx, dir, revision) })
			if err != nil {
				return err
			}
			fmt.Fprintf(c.OutOrStdout(), "Wrote %s (%d KB). Send it to your teacher. You can keep working and submit again.\n", name, (size+1023)>>10)
			return nil
		},
	}
	dataDir(c, &dir)
	return c
}

// labReset says nothing: the terminal that it is typed in begins anew (lab.Work).
func labReset() *cobra.Command {
	return &cobra.Command{
		Use: "reset", Short: "Restart the current lab, keeping a copy of its cluster", Args: NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if !play.Inside() {
				return errors.New("run this command in the shell that kuberow lab start opens")
			}
			return nil
		},
	}
}

func labPack() *cobra.Command {
	return &cobra.Command{
		Use: "pack LAB", Short: "Package a lab for students, without its solutions",
		Example: "  kuberow lab pack ./my-lab",
		Args:    exactly(1, "a lab"),
		RunE: func(c *cobra.Command, args []string) error {
			l, err := lab.Open(c.Context(), args[0])
			if err != nil {
				return err
			}
			name, err := l.Pack()
			if err != nil {
				return err
			}
			fmt.Fprintf(c.OutOrStdout(), "Wrote %s with the task and setup, but no solutions. Students run: kuberow lab start %s\n", name, name)
			return nil
		},
	}
}

func labGrade() *cobra.Command {
	var asCSV, asJSON bool
	each := 10 * time.Second
	c := &cobra.Command{
		Use: "grade LAB FOLDER", Short: "Grade submissions",
		Long:    "Grade one submission (STUDENT.handin), or all submissions in a folder.\n" + whichLab,
		Example: "  kuberow lab grade repair monday/\n  kuberow lab grade repair monday/ --csv > monday.csv\n  kuberow lab grade repair monday/ada.handin",
		Args:    exactly(2, "a lab and a folder"),
		RunE: func(c *cobra.Command, args []string) error {
			l, err := lab.Open(c.Context(), args[0])
			if err != nil {
				return err
			}
			progress := func(int, int) {}
			if screen.Of(os.Stderr).Terminal {
				progress = func(done, all int) {
					fmt.Fprintf(os.Stderr, "\r%d of %d graded", done, all)
					if done == all {
						fmt.Fprint(os.Stderr, "\r\x1b[K")
					}
				}
			}
			class, err := l.Grade(c.Context(), args[1], each, progress)
			switch out := c.OutOrStdout(); {
			case err != nil:
				return err
			case asCSV:
				return class.CSV(out)
			case asJSON:
				return class.JSON(out)
			case len(class.Handins) == 1:
				class.Handins[0].One(out)
			default:
				class.Table(out)
			}
			return nil
		},
	}
	c.Flags().BoolVar(&asCSV, "csv", false, "Print CSV with one row per submission")
	c.Flags().BoolVar(&asJSON, "json", false, "Print JSON, including observed values and hints")
	c.Flags().DurationVar(&each, "timeout", each, "Time limit for grading one submission")
	c.MarkFlagsMutuallyExclusive("csv", "json")
	return c
}

func labTest() *cobra.Command {
	var only string
	c := &cobra.Command{
		Use: "test LAB", Short: "Test a lab with its sample answers",
		Long:    "Run each answer in lab.yaml on a fresh cluster, and check that it gets the expected grade.\n" + whichLab,
		Example: "  kuberow lab test ./my-lab\n  kuberow lab test ./my-lab --only wrong2",
		Args:    exactly(1, "a lab"),
		RunE: func(c *cobra.Command, args []string) error {
			l, err := lab.Open(c.Context(), args[0])
			if err != nil {
				return err
			}
			return l.Try(c.Context(), only, c.OutOrStdout())
		},
	}
	c.Flags().StringVar(&only, "only", "", "Test only this answer, such as right1 or wrong2")
	return c
}

// labJudge is the process that grades one hand-in.
func labJudge() *cobra.Command {
	return &cobra.Command{
		Use: "judge", Hidden: true, Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return lab.Judge(c.Context(), os.Stdin, os.Stdout) },
	}
}

func exactly(n int, what string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) != n {
			return Usage("%s requires %s; see %s --help", c.Name(), what, c.CommandPath())
		}
		return nil
	}
}
