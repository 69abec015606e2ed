package kubectl

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"kuberow/internal/base/program"
	"kuberow/internal/model/nodeos"
	"kuberow/simulator/native"
)

// kubectl insists on starting an editor. It gets this binary, which prints the file's name and waits for an exit
// status. Meanwhile kubectl's own process runs the node's editor.
const editorName, editorArgument = "node-editor", "--edit-on-node"

// RegisterEditor acts as kubectl's editor and exits, if the process was started for that.
func RegisterEditor() {
	if len(os.Args) != 3 || os.Args[1] != editorArgument {
		return
	}
	fmt.Println(filepath.Base(os.Args[2]))
	var status int
	if _, err := fmt.Scanln(&status); err != nil {
		status = 1
	}
	os.Exit(status)
}

func (k *invocation) connectEditor(c *cobra.Command) error {
	if os.Stdin != nil {
		k.NotSimulated("editing standard input with kubectl")
	}
	self, err := native.Executable()
	if err != nil {
		return err
	}
	var names, statuses *os.File
	if names, os.Stdout, err = os.Pipe(); err != nil {
		return err
	}
	if os.Stdin, statuses, err = os.Pipe(); err != nil {
		return err
	}
	editor := cmp.Or(k.Getenv("KUBE_EDITOR"), k.Getenv("EDITOR"), "vi")
	k.names.add(editorName+" "+editorArgument, editor)
	go k.serveEditor(editor, names, statuses)
	k.results = append(k.results, k.keepRejectedEdits)
	return errors.Join(
		c.Flags().Set("windows-line-endings", "false"),
		program.Link(self, program.Path(k.Scratch, editorName)),
		os.Setenv("KUBE_EDITOR", editorName+" "+editorArgument),
	)
}

func (k *invocation) serveEditor(editor string, names io.Reader, statuses io.Writer) {
	for lines := bufio.NewScanner(names); lines.Scan(); {
		status := 0
		if err := k.editOnNode(editor, "/tmp/"+lines.Text()); err != nil {
			fmt.Fprintf(k.streams.ErrOut, "%s: %v\n", editor, err)
			status = 1
		}
		fmt.Fprintln(statuses, status)
	}
}

func (k *invocation) editOnNode(editor, name string) error {
	if err := k.mirror.copyOut(k.mirror.hostPath(name), name); err != nil {
		return err
	}
	err := k.execute("bash", "-c", editor+` "$0"`, name)
	return errors.Join(err, k.mirror.copyIn(name, fileOnly), k.execute("rm", "-f", name))
}

func (k *invocation) execute(args ...string) error {
	_, err := k.Call(nodeos.Call{Operation: nodeos.Execute, Args: args})
	return err
}

// keepRejectedEdits delivers the file that kubectl names after an invalid edit.
func (k *invocation) keepRejectedEdits() error {
	files, err := filepath.Glob(k.mirror.hostPath("/tmp") + "/kubectl-edit-*")
	for _, file := range files {
		err = errors.Join(err, k.mirror.copyOut(file, k.mirror.nodePath(file)))
	}
	return err
}
