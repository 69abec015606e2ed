package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/inspect/webui"
)

func labOpen() *cobra.Command {
	var port int
	var part string
	c := &cobra.Command{
		Use: "open [LAB] FILE [-- COMMAND...]", Short: "Inspect a submission with kubectl, SQL and the web UI",
		Long: `Open a shell and the web UI on a read-only copy of a submission, or run one command against it.
No controller, pod or webhook runs, and the file is not changed. FILE may be a path inside an
archive, as kuberow lab grade prints it. For a lab that is answered with manifests, name the lab and
a student's folder to open the cluster in which they are graded.`,
		Example: `  kuberow lab open ada.handin
  kuberow lab open ./shop shop-submissions/shop-ada
  kuberow lab open submissions.zip/lovelaceada_17_204_ada.handin -- kuberow history deployment/web`,
		RunE: func(c *cobra.Command, args []string) error {
			var command []string
			if dash := c.ArgsLenAtDash(); dash > 0 {
				command = args[dash:]
				args = args[:dash]
			}
			if len(args) == 0 || len(args) > 2 {
				return misuse(c, "open requires one submission, optionally followed by -- and a command")
			}
			if len(command) > 0 && !c.Flags().Changed("page-port") {
				port = -1
			}
			use := func(d *play.Desk, description string) error {
				return inspectSubmission(c, d, description, port, command)
			}
			if len(args) == 1 {
				return lab.Inspect(c.Context(), args[0], use)
			}
			l, err := lab.Open(c.Context(), args[0])
			if err != nil {
				return misuse(c, "open requires one submission, or a lab and a folder: %w", err)
			}
			return l.InspectManifests(c.Context(), args[1], part, use)
		},
	}
	c.Flags().IntVar(&port, "page-port", 0, "Loopback port for the web UI; 0 picks a free port, -1 disables it")
	c.Flags().StringVar(&part, "part", "", "The part of the lab whose cluster to open (default: the first)")
	return c
}

func inspectSubmission(c *cobra.Command, d *play.Desk, description string, port int, command []string) error {
	attended, done := play.Attended(c.Context())
	defer done()
	listener, err := webui.Listen(c.Context(), "127.0.0.1", port, "--page-port")
	if err != nil {
		return err
	}
	if listener != nil { // without a kubeconfig, which is only for logs: a submission has none
		defer listener.Close()
		config := webui.Config{Store: d.Cluster().Store(), SQL: d.Database(), Copy: true}
		webui.Own(attended, listener, config, c.ErrOrStderr())
	}
	if len(command) > 0 {
		return runOnSubmission(c, d, command)
	}
	fmt.Printf("%s\nThis copy is read-only. Try kubectl get all, kuberow history or kuberow sql.\n"+
		"Type exit to close it.\n", description)
	return d.Terminal(attended, play.Terminal{Prompt: "submission"})
}

func runOnSubmission(c *cobra.Command, d *play.Desk, command []string) error {
	run, err := client(c, append([]string{d.Program(command[0])}, command[1:]...))
	if err != nil {
		return err
	}
	run.Env = d.Env()
	return runOnCopy(c, run, d.Target(), "submission")
}
