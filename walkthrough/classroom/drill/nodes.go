package drill

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/internal/model/nodeos"
	"kuberow/server/datadir"
	"kuberow/simulator/ssh"
	"kuberow/walkthrough/inspect/ripple"
)

// The faults of the admin level change nodes, which have no history. The drill compares copies of their files instead.

const (
	worker = "node-1" // the only one, so that a broken kubelet affects every request

	listFiles = "grep -rs '' /etc/kubernetes /etc/systemd /usr/lib/systemd /etc/default /var/lib/kubelet " +
		kubeadmLog + "; echo " + kubeletService + ":$(systemctl is-active kubelet)"
	kubeletService = "kubelet.service"      // listed like a file, whose one line is "started" or "stopped"
	kubeadmLog     = "/var/log/kubeadm.log" // exists once kubeadm has reset files

	clockStep = 10 * time.Second
)

// nodeFiles holds the lines of a node's configuration files, by path.
type nodeFiles map[string][]string

// injectOnNode runs a fault's script, and advances the clock until it has had its effect.
func (d *drill) injectOnNode(ctx context.Context, f fault) error {
	var output strings.Builder
	status, err := ssh.Run(ctx, d.config, f.Node, nodeos.Session{Command: f.Run, Stdout: &output, Stderr: &output})
	if err != nil {
		return err
	} else if status != 0 {
		return fmt.Errorf("its script exited with status %d: %s", status, &output)
	}
	return retry(ctx, setupTimeout, func(ctx context.Context) error {
		if err := datadir.Clock(ctx, d.desk.Cluster().DataDir(), clockStep, io.Discard); err != nil {
			return err
		}
		return d.desk.Database().GetContext(ctx, new(int), f.Until)
	})
}

// readNodes returns nil below the admin level. It leaves out a node whose shell the student has broken.
func (d *drill) readNodes(ctx context.Context) (map[string]nodeFiles, error) {
	if !d.admin {
		return nil, nil
	}
	nodes := map[string]nodeFiles{}
	for _, node := range []string{nodeos.ControlPlane, worker} {
		var output strings.Builder
		_, err := ssh.Run(ctx, d.config, node, nodeos.Session{Command: listFiles, Stdout: &output, Stderr: io.Discard})
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		files := nodeFiles{}
		for line := range strings.Lines(output.String()) {
			if path, text, ok := strings.Cut(strings.TrimSuffix(line, "\n"), ":"); ok {
				files[path] = append(files[path], text)
			}
		}
		if err != nil || len(files) <= 1 {
			continue
		}
		state := "started" // a kubelet that crashes is the effect of a change, and not a change
		if slices.Contains(files[kubeletService], "inactive") {
			state = "stopped"
		}
		files[kubeletService] = []string{state}
		nodes[node] = files
	}
	return nodes, nil
}

// adoptDefaultFiles updates the copies of the files that nobody has edited. A node stores only edits, so an upgrade of
// kuberow changes the others, and that is not the student's work.
func (d *drill) adoptDefaultFiles(ctx context.Context) error {
	nodes, err := d.readNodes(ctx)
	if err != nil {
		return err
	}
	var edited []string // NODE:PATH
	err = d.desk.Database().SelectContext(ctx, &edited,
		`SELECT substr(volume, length('node/') + 1) || ':/' || path FROM volume_file WHERE volume GLOB 'node/*'`)
	if err != nil {
		return err
	}
	for _, i := range d.incidents { // a repair may have made one of these a default file again
		for _, c := range i.changes {
			edited = append(edited, c.by.Key)
		}
	}
	for node, copies := range d.broken.nodes {
		for path, lines := range nodes[node] {
			if path != kubeletService && !slices.Contains(edited, node+":"+path) {
				copies[path] = lines
			}
		}
	}
	return nil
}

// fileChanges returns one change for each file that differs. Its key is NODE:PATH, and it has no revision.
func fileChanges(before, after map[string]nodeFiles) (changes []change) {
	for _, node := range slices.Sorted(maps.Keys(after)) {
		both := nodeFiles{}
		maps.Copy(both, before[node])
		maps.Copy(both, after[node])
		for _, path := range slices.Sorted(maps.Keys(both)) {
			was := before[node][path]
			now := after[node][path]
			field := ripple.Field{Path: "lines", Was: onlyIn(was, now), Now: onlyIn(now, was)}
			switch {
			case field.Was == field.Now:
				continue
			case was == nil:
				field = ripple.Field{Now: created}
			case now == nil:
				field = ripple.Field{Now: deleted}
			}
			changes = append(changes, change{Field: field, by: write{Key: node + ":" + path}})
		}
	}
	return changes
}

// onlyIn joins the lines of a that b lacks.
func onlyIn(a, b []string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(a), func(s string) bool { return slices.Contains(b, s) }), "\n")
}

func (c change) isOnNode() bool { return c.by.Revision == 0 }

func (c change) isReset() bool { return c.isOnNode() && strings.HasSuffix(c.by.Key, ":"+kubeadmLog) }

// listFileChange returns lines that name a file, followed by what was removed from it and added to it.
func listFileChange(c change, columns int) []string {
	lines := wrap(strings.Replace(c.by.Key, ":", ": ", 1), columns)
	if c.Path == "" {
		return append(lines, "  "+c.Now)
	}
	for _, side := range [][2]string{{"  was: ", c.Was}, {"  now: ", c.Now}} {
		for line := range strings.Lines(side[1]) {
			text := strings.TrimPrefix(strings.TrimSpace(line), "- ")
			lines = append(lines, wrap(side[0]+screen.Cut(text, 2*maxValueLength), columns)...)
		}
	}
	return lines
}
