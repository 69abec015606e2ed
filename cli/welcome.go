package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/server"
	"kuberow/server/datadir"
)

// readyMessage returns the ready line for a script, or a welcome for a terminal. Both start with "kuberow: ready".
func (o *serveOptions) readyMessage(running *server.Cluster) string {
	on := screen.Of(os.Stderr)
	if !on.Terminal || o.config.Ephemeral {
		return running.Ready()
	}
	return welcome(server.Summarize(running), running.DataDir(), typedName(), on)
}

func welcome(cluster server.Summary, dir, program string, on screen.Screen) string {
	var b strings.Builder
	step := func(purpose, command string) {
		fmt.Fprintf(&b, "  %-17s %s\n", purpose, on.Paint(screen.Typed, command))
	}
	fmt.Fprintln(&b, on.Paint(screen.Strong, "kuberow: ready.")+" Press Ctrl-C to stop the cluster.")
	fmt.Fprintln(&b, describePods(cluster.Pods, program))
	fmt.Fprint(&b, "\nIn a second terminal, in this directory:\n")
	if !datadir.SameFile(dir, ".kuberow") {
		step("Select it first", setVariable("KUBEROW_DATA_DIR", dir))
	}
	if cluster.RunsPods {
		step("Run an app", program+" kubectl create deployment web --image=nginx")
		step("List its pods", program+" kubectl get pods")
	} else {
		step("List the nodes", program+" kubectl get nodes")
	}
	step("Query with SQL", program+` sql "SELECT * FROM start_here LIMIT 4"`) // more would scroll the first away
	step("Open the file", "sqlite3 "+screen.QuotePath(shortPath(dir, "cluster.db"))+` ".schema kv"`)
	step("Open the web UI", program+" ui")
	step("Read the book", program+" docs book")
	step("Take a lesson", program+" lesson 1")
	step("Read the manual", program+" docs")
	step("Use other tools", setVariable("KUBECONFIG", filepath.Join(dir, "kubeconfig")))
	if len(cluster.EtcdURLs) > 0 {
		step("Use the etcd API", "etcdctl --endpoints "+strings.Join(cluster.EtcdURLs, ",")+" endpoint status")
	}
	return b.String()
}

// shortPath returns the path of a file in a data directory, which is relative for the default one.
func shortPath(dir, name string) string {
	if datadir.SameFile(dir, ".kuberow") {
		dir = ".kuberow"
	}
	return filepath.Join(dir, name)
}

// describePods omits the connection error if Docker is merely absent. A user who may not access it needs the error.
func describePods(pods, program string) string {
	if strings.HasPrefix(pods, "simulated, since no Docker") && !strings.Contains(pods, "permission") {
		return "Pods are simulated. To run real containers, see " + program + " docs docker."
	}
	return "Pods are " + pods + "."
}

// setVariable returns the shell command that sets an environment variable to a path. Windows uses PowerShell.
func setVariable(name, path string) string {
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	quoted := screen.QuotePath(path)
	if runtime.GOOS == "windows" {
		return fmt.Sprintf(`$env:%s="%s"`, name, strings.Trim(quoted, `"`))
	}
	home := os.Getenv("HOME")
	if home != "" && strings.HasPrefix(quoted, home+"/") {
		quoted = "~" + quoted[len(home):]
	}
	return "export " + name + "=" + quoted
}

// typedName returns the command that runs this binary. A new user often has it outside PATH, as ./kuberow.
func typedName() string {
	installed, err := exec.LookPath("kuberow")
	if err == nil && datadir.SameFile(installed, os.Args[0]) {
		return "kuberow"
	}
	base := filepath.Base(os.Args[0])
	if filepath.IsAbs(os.Args[0]) && datadir.SameFile(base, os.Args[0]) {
		return screen.QuotePath("." + string(filepath.Separator) + base) // PowerShell passes the full path
	}
	return screen.QuotePath(os.Args[0])
}
