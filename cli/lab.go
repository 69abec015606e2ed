package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"mvdan.cc/sh/v3/syntax"

	"kuberow/internal/base/archive"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

// Labs: what a student types, and what a teacher does.

const whichLab = "LAB is the name of a built-in lab, a folder, a zip or tar file, or the URL of a Git repository."

func labCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "lab", Short: "Take, write and grade lab exercises",
		Example: "  kuberow lab list\n  kuberow lab start repair\n  kuberow lab submit\n  kuberow lab grade repair monday/",
	}
	c.AddCommand(labList(), labStart(), labCheck(), labSubmit(), labReset())
	c.AddCommand(labNew(), labTest(), labPack(), labGrade(), labOpen(), labJudge())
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
	var trust bool
	c := &cobra.Command{
		Use: "start LAB", Short: "Start or resume a lab in a new shell",
		Long:    "Start or resume a lab in a new shell.\n" + whichLab + "\n\nThe task and the cluster are stored in the folder LAB-STUDENT.\nA lab's setup runs commands on your machine, so use only labs that you trust.",
		Example: "  kuberow lab start repair\n  kuberow lab start https://example.com/teacher/harbour.git --student ada",
		Args:    exactly(1, "a lab"),
		RunE: func(c *cobra.Command, args []string) error {
			if play.Inside() {
				return unlessHosted(errors.New("a lesson or lab is already open in this shell; type exit first"))
			}
			l, err := openLabToRun(archive.AllowOffline(c.Context()), args[0], trust)
			if err != nil {
				return err
			}
			if l.Manifests {
				return lab.ErrManifests
			}
			if student == "" {
				if student, err = askForName(c.Context(), c.InOrStdin(), c.ErrOrStderr(), l.SavedAttempts(c.Context())...); err != nil {
					return err
				}
			}
			return l.Work(c.Context(), student, screen.Of(c.OutOrStdout()), c.OutOrStdout())
		},
	}
	c.Flags().StringVar(&student, "student", "", "Your full name or email address, as your teacher knows it")
	c.Flags().BoolVar(&trust, "trust", false, labTrustUsage)
	return c
}

// askForName offers the names of saved attempts. It does not offer the login name, which cloned machines share.
func askForName(ctx context.Context, in io.Reader, out io.Writer, saved ...lab.SavedAttempt) (string, error) {
	if in == os.Stdin && !screen.Of(os.Stdin).Terminal {
		return "", errors.New("a student name is required; pass --student")
	}
	for _, attempt := range saved {
		fmt.Fprintf(out, "Found the attempt of %s.\n", screen.Plain(attempt.Student))
	}
	if len(saved) == 1 {
		fmt.Fprintln(out, "Press Enter to resume it. Another name starts a new attempt.")
	} else if len(saved) > 1 {
		fmt.Fprintln(out, "To resume one, enter its name. Another name starts a new attempt.")
	}
	for {
		fmt.Fprint(out, "Your full name or email address, as your teacher knows it: ")
		var typed strings.Builder // Ask would escape the joiners and wide spaces of some scripts
		read := make(chan error, 1)
		go func() {
			_, err := screen.Ask(io.TeeReader(in, &typed))
			read <- err
		}()
		var ended error
		select {
		case ended = <-read:
		case <-ctx.Done():
			fmt.Fprintln(out)
			return "", ExitStatus(130)
		}
		name := strings.Join(strings.Fields(typed.String()), " ")
		if name == "" && len(saved) == 1 && ended == nil {
			return saved[0].Student, nil
		}
		err := submission.CheckStudent(name)
		if err == nil || ended != nil {
			return name, err
		}
		fmt.Fprintln(out, err)
	}
}

func labCheck() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "check [LAB FOLDER]", Short: "Check your work, if the lab allows it",
		Long: "Show which criteria your work meets, if the lab allows it. The exit status is 1 until it meets all\n" +
			"but the manual ones. In a practice exam, show the time left.\n" +
			"For a lab that is answered with manifests, name the lab and your folder.",
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 0 {
				return checkManifests(c, args)
			}
			if done, err := showTimeLeft(c, dir); done || err != nil {
				return err
			}
			settled := func(ctx context.Context, revision int64) (bool, error) { return hasSettled(ctx, dir, revision) }
			result, err := lab.Check(c.Context(), dir, settled)
			if err != nil {
				return err
			}
			result.One(c.OutOrStdout())
			if !result.Passed() {
				return ExitStatus(1)
			}
			fmt.Fprintln(c.OutOrStdout(), "All checks pass. To write your submission, run kuberow lab submit.")
			return nil
		},
	}
	dataDir(c, &dir)
	return c
}

func checkManifests(c *cobra.Command, args []string) error {
	if len(args) != 2 {
		return misuse(c, "check takes no arguments, or a lab and a folder of manifests")
	}
	l, err := lab.Open(c.Context(), args[0])
	if err != nil {
		return err
	}
	result, err := l.CheckFolder(c.Context(), args[1])
	if err != nil {
		return err
	}
	result.One(c.OutOrStdout())
	if !result.Passed() {
		return ExitStatus(1)
	}
	return nil
}

// quoteLab quotes a path for a command that the user will copy.
func quoteLab(path string) string {
	if quoted, err := syntax.Quote(path, syntax.LangPOSIX); err == nil {
		return quoted
	}
	return screen.Plain(path)
}

func labSubmit() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "submit", Short: "Write your submission file",
		Long: "Write the submission file STUDENT.handin. It contains the cluster's objects and their history.\nSecret values are replaced by hashes.\n" +
			"In a practice exam, also show the score and the solutions.",
		Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if taken, err := submitToHost(c); taken {
				return err
			}
			name, size, err := lab.HandIn(c.Context(), dir, func(ctx context.Context, revision int64) (bool, error) { return hasSettled(ctx, dir, revision) })
			if err != nil {
				return err
			}
			if done, err := showReview(c, dir, name); done || err != nil {
				return err
			}
			fmt.Fprintf(c.OutOrStdout(), "Wrote %s (%d KB). Send it to your teacher.\nYou can keep working and submit again.\n", name, (size+1023)>>10)
			return nil
		},
	}
	dataDir(c, &dir)
	return c
}

func labReset() *cobra.Command {
	return &cobra.Command{
		Use: "reset", Short: "Restart the current lab, keeping a copy of its cluster", Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			outside := errors.New("run this command in the shell that kuberow lab start opens")
			return send(c, play.Request{Exercise: play.Lab, Action: play.Reset}, outside)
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
			out := c.OutOrStdout()
			included, omitted := l.Contents()
			fmt.Fprintf(out, "Wrote %s.\nIncluded: %s\n", name, screen.Plain(strings.Join(included, ", ")))
			if len(omitted) > 0 {
				fmt.Fprintf(out, "Left out: %s\n", screen.Plain(strings.Join(omitted, ", ")))
				fmt.Fprintln(out, "To hand out another file, put it in the lab's files/ folder.")
			}
			if l.Manifests {
				fmt.Fprintf(out, "Lab digest: %s\n", l.Digest())
				fmt.Fprintf(out, "If the lab offers a check, students run: kuberow lab check %s FOLDER\n", quoteLab(name))
				return nil
			}
			fmt.Fprintf(out, "Students run: kuberow lab start %s\n", quoteLab(name))
			return nil
		},
	}
}

func labTest() *cobra.Command {
	var only string
	var trust bool
	c := &cobra.Command{
		Use: "test LAB", Short: "Test a lab with its sample answers",
		Long:    "Run each answer in lab.yaml on a fresh cluster, and check that it gets the expected grade.\n" + whichLab,
		Example: "  kuberow lab test ./my-lab\n  kuberow lab test ./my-lab --only wrong2",
		Args:    exactly(1, "a lab"),
		RunE: func(c *cobra.Command, args []string) error {
			l, err := openLabToRun(c.Context(), args[0], trust)
			if err != nil {
				return err
			}
			return l.Try(c.Context(), only, c.OutOrStdout())
		},
	}
	c.Flags().StringVar(&only, "only", "", "Test only this answer, such as right1 or wrong2")
	c.Flags().BoolVar(&trust, "trust", false, labTrustUsage)
	return c
}

// labJudge is the process that grades one hand-in.
func labJudge() *cobra.Command {
	return &cobra.Command{
		Use: "judge", Hidden: true, Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return lab.Judge(c.Context(), c.InOrStdin(), c.OutOrStdout())
		},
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
