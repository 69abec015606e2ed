package etcdtools

import (
	"errors"
	"fmt"
	"path"
	"strings"

	"kuberow/simulator/internal/vfs"
)

// DatabaseFile is where a data directory has its snapshot.
const DatabaseFile = "member/snap/db"

func (c *command) save() {
	if endpoints := c.endpoints(); len(endpoints) > 1 {
		c.fail(statusError, "snapshot must be requested to one selected node, not multiple %v", endpoints)
	}
	c.connect()
	snapshot, err := c.server.Save()
	c.check(err)
	c.write(c.args[0], snapshot)
	c.Printf("Snapshot saved at %s\n", c.args[0])
}

// write leaves an earlier file intact if it fails.
func (c *command) write(name string, data []byte) {
	part := c.Path(name + ".part")
	c.Work(len(data))
	err := c.FS().WriteFile(part, data, 0o600)
	if err == nil {
		err = c.FS().Rename(part, c.Path(name))
	}
	if err != nil {
		_ = c.FS().Remove(part)
		c.cannotWrite(name, err)
	}
}

func (c *command) cannotWrite(name string, err error) {
	if errors.Is(err, vfs.ErrNoSpace) {
		c.warn("kuberow: a simulated node stores only a few MiB; delete old snapshots and data directories, " +
			"or run kuberow snapshot save outside the node")
	}
	c.fail(statusError, "could not write %s: %s", name, strings.ToLower(err.Error()))
}

func (c *command) inspect() ([]byte, Snapshot) {
	data := c.read(c.args[0])
	c.Step(requestSteps)
	s, err := c.server.Inspect(c.args[0], data)
	c.check(err)
	return data, s
}

func (c *command) status() {
	_, s := c.inspect()
	c.print("HASH,REVISION,TOTAL KEYS,TOTAL SIZE", fmt.Sprintf("%.4x", s.Hash), s.Revision, s.Keys, formatSize(s.Size))
}

// restore needs no --bump-revision, because the cluster's revision never goes back.
func (c *command) restore() {
	if c.flags.Has("bump-revision") != c.flags.Has("mark-compacted") {
		c.fail(statusBadArgs, "--bump-revision and --mark-compacted must be used together")
	}
	dir := c.flags.String("data-dir", "")
	if dir == "" {
		dir = c.flags.String("name", "default") + ".etcd"
	}
	if files, _ := c.FS().ReadDir(c.Path(dir)); len(files) > 0 {
		c.fail(statusError, "data-dir %q not empty or could not be read", dir)
	}
	data, s := c.inspect()
	if !s.Sealed && !c.flags.Has("skip-hash-check") {
		c.fail(statusError, "snapshot missing hash but --skip-hash-check=false")
	}
	file := path.Join(dir, DatabaseFile)
	if err := c.FS().MkdirAll(c.Path(path.Dir(file)), 0o700); err != nil {
		c.cannotWrite(file, err)
	}
	// After a failure, the command can be repeated. Remove keeps a directory that has files.
	snap := c.Path(path.Dir(file))
	c.OnExit(func() {
		_ = c.FS().Remove(snap)
		_ = c.FS().Remove(path.Dir(snap))
	})
	c.write(file, data)
	c.warn("%s\tinfo\trestored snapshot\t{\"path\": %q, \"data-dir\": %q}",
		c.Now().UTC().Format("2006-01-02T15:04:05Z"), c.args[0], dir)
}
