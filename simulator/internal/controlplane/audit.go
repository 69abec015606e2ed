package controlplane

import (
	"bytes"
	"errors"
	"fmt"
	"path"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// maxAuditBytes keeps the audit log from filling its node. A log that exceeds it loses its older half.
const maxAuditBytes = 512 << 10

// syncAudit moves new audit events to their file, and returns what belongs in the container's own log.
func (pl *Plane) syncAudit(c *component) []byte {
	events := pl.real.TakeLog(nodeos.AuditLog)
	if len(events) == 0 || c.flags["audit-log-path"] == "-" {
		return events
	}
	if err := appendAudit(c.process, c.flags, events); err != nil {
		return fmt.Appendf(nil, "Audit events were lost: %v\n", err)
	}
	return nil
}

// appendAudit creates the log if necessary. It writes in the container, so the node has the file only through a mount.
func appendAudit(p *kernel.Process, flags map[string]string, events []byte) error {
	name := flags["audit-log-path"]
	if name == "" || name == "-" {
		return nil
	}
	if err := appendBounded(p.FS(), path.Join("/", name), events); err != nil {
		return fmt.Errorf("--audit-log-path: write %s: %w", name, err)
	}
	return nil
}

func appendBounded(files *vfs.FS, name string, lines []byte) error {
	if err := files.MkdirAll(path.Dir(name), 0o700); err != nil {
		return err
	}
	file, err := files.Open(name, vfs.Extend, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(lines)
	size := file.Stat().Size()
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	if size <= maxAuditBytes {
		return nil
	}
	all, err := files.ReadFile(name)
	if err != nil {
		return err
	}
	_, newer, _ := bytes.Cut(all[len(all)-maxAuditBytes/2:], []byte("\n"))
	return files.WriteFile(name, bytes.Clone(newer), 0o600)
}
