package simulator

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/options"
)

func (c *container) hexID() string { return path.Base(c.ID) }

// logFile returns a path below /var/log/pods.
func (c *container) logFile() string {
	pod := c.pod.spec
	return fmt.Sprintf("%s_%s_%s/%s/%d.log", pod.Namespace, pod.Name, pod.UID, c.Name, c.Attempt)
}

// showLog adds the container's log to its node's files, in the format of the Container Runtime Interface.
func (c *container) showLog() {
	m := c.pod.machine()
	pod := c.pod.spec
	if m == nil {
		return
	}
	link := fmt.Sprintf("%s_%s_%s-%s.log", pod.Name, pod.Namespace, c.Name, c.hexID())
	c.hideLog = m.AddLog(c.logFile(), link, func() (text []byte, _ error) {
		chunks, err := c.chunks()
		for _, line := range chunks {
			text = fmt.Appendf(text, "%s %s %s %s\n", line.at.UTC().Format(timestampFormat),
				choose(line.stderr, "stderr", "stdout"), choose(line.endsLine(), "F", "P"),
				strings.TrimSuffix(string(line.text), "\n"))
		}
		return text, err
	})
}

// chunks returns the container's log inside the kernel.
func (c *container) chunks() ([]chunk, error) {
	r := c.pod.runtime
	view, err := r.withStoredLog(r.ctx, c.viewLog(), string(c.pod.spec.UID), c.Container)
	return view.chunks, err
}

func choose(condition bool, yes, no string) string {
	if condition {
		return yes
	}
	return no
}

// crictl shows and stops the containers of a node.
func (r *Runtime) crictl(p *kernel.Process, node string) int {
	o := options.Parse(p, p.Args[1:], "a|all q|quiet name= tail=")
	containers := slices.DeleteFunc(slices.Collect(maps.Values(r.containers)), func(c *container) bool {
		return c.pod.spec.Spec.NodeName != node
	})
	slices.SortFunc(containers, func(a, b *container) int {
		return cmp.Or(b.Created.Compare(a.Created), strings.Compare(a.ID, b.ID))
	})
	verb := strings.Join(o.Operands[:min(1, len(o.Operands))], "")
	switch {
	case verb == "ps" || verb == "pods":
		return listContainers(p, o, containers, verb == "pods")
	case verb != "logs" && verb != "stop" && verb != "inspect":
		return p.NotSimulated("crictl %s", verb)
	case len(o.Operands) != 2:
		return p.Errorf("%s needs one container ID", verb)
	}
	id := o.Operands[1]
	containers = slices.DeleteFunc(containers, func(c *container) bool { return !strings.HasPrefix(c.hexID(), id) })
	if len(containers) != 1 {
		return p.Errorf("%d containers have an ID that starts with %q; see crictl ps -a", len(containers), id)
	}
	if verb == "inspect" {
		return containers[0].inspect(p)
	}
	if verb == "stop" {
		containers[0].exit(p.Now(), kernel.SIGTERM.Status(), "")
		p.Printf("%s\n", id)
		return 0
	}
	chunks, err := containers[0].chunks()
	if err != nil {
		return p.Errorf("%v", err)
	}
	if o.Has("tail") {
		chunks = tail(chunks, int64(o.Int("tail", 0)))
	}
	w := &logWriter{stdout: p.Stdout(), stderr: p.Stderr()}
	if err := w.write(chunks); err != nil {
		return p.Errorf("%v", err)
	}
	return 0
}

func listContainers(p *kernel.Process, o *options.Options, containers []*container, asPods bool) int {
	ago := func(t time.Time) string { return duration.HumanDuration(p.Now().Sub(t)) + " ago" }
	rows := []string{choose(asPods, "POD ID\tCREATED\tSTATE\tNAME\tNAMESPACE",
		"CONTAINER\tIMAGE\tCREATED\tSTATE\tNAME\tATTEMPT\tPOD ID\tPOD\tNAMESPACE")}
	for _, c := range containers {
		pod := c.pod.spec
		podID := strings.ReplaceAll(string(c.pod.spec.UID), "-", "")
		row := fmt.Sprintf("%.13s\t%s\t%s\t%s\t%s\t%d\t%.13s\t%s\t%s", c.hexID(), c.Image, ago(c.Created),
			choose(c.running(), "Running", "Exited"), c.Name, c.Attempt, podID, pod.Name, pod.Namespace)
		if asPods {
			row = fmt.Sprintf("%.13s\t%s\t%s\t%s\t%s", podID, ago(c.pod.created),
				choose(c.pod.ready, "Ready", "NotReady"), pod.Name, pod.Namespace)
		}
		matches := strings.Contains(choose(asPods, pod.Name, c.Name), o.String("name", ""))
		visible := asPods || c.running() || o.Has("a")
		if matches && visible && !slices.Contains(rows, row) {
			rows = append(rows, row)
		}
	}
	table := tabwriter.NewWriter(p.Stdout(), 0, 0, 3, ' ', 0)
	for i, row := range rows {
		id, _, _ := strings.Cut(row, "\t")
		if i > 0 || !o.Has("q") {
			_, _ = fmt.Fprintln(table, choose(o.Has("q"), id, row)) // Flush reports the error
		}
	}
	if err := table.Flush(); err != nil {
		return p.Errorf("%v", err)
	}
	return 0
}
