package sqlstore

// PodData is a command that changes volume_file, container_log and setting. It creates no revision, so a pod that
// writes files does not fill the history or wake any watch. Deletions are applied first.
type PodData struct {
	Volume      string       `msgpack:"v"` // the volume that DeletePaths and Files are in
	DeletePaths []string     `msgpack:"dp"`
	Files       []VolumeFile `msgpack:"f"`

	DeleteLogsOf []string       `msgpack:"dl"` // pod UIDs
	Logs         []ContainerLog `msgpack:"l"`

	Settings []Pair `msgpack:"s"`
}

// VolumeFile is a row of volume_file.
type VolumeFile struct {
	Path     string `msgpack:"p"` // relative to the root, which is "."
	Type     string `msgpack:"t"` // file, directory or symlink
	Mode     uint32 `msgpack:"m"` // as for chmod
	UID      int64  `msgpack:"u"`
	GID      int64  `msgpack:"g"`
	Modified int64  `msgpack:"at"` // unix nanoseconds
	Content  []byte `msgpack:"c"`
}

// ContainerLog is a row of container_log.
type ContainerLog struct {
	Namespace string `msgpack:"ns"`
	Pod       string `msgpack:"p"`
	PodUID    string `msgpack:"u"`
	Container string `msgpack:"c"`
	Attempt   int    `msgpack:"a"`
	Log       []byte `msgpack:"l"`
}

// All members must delete the same logs, so changing these needs a new schema version.
const (
	retainedLogBytes = 32 << 20
	logRowOverhead   = 256
)

func (tx *Tx) applyPodData(d *PodData, res *Result) {
	exec := func(query string, args ...any) {
		if tx.err == nil {
			tx.fail("write pod data", tx.s.writer.exec(query, args...))
		}
	}
	for _, path := range d.DeletePaths {
		exec(`DELETE FROM volume_file WHERE volume = ? AND path = ?`, d.Volume, path)
	}
	for _, uid := range d.DeleteLogsOf {
		exec(`DELETE FROM container_log WHERE pod_uid = ?`, uid)
	}
	for _, f := range d.Files {
		exec(`REPLACE INTO volume_file (volume, path, type, mode, uid, gid, modified, content)
			VALUES (?, ?, ?, ?, ?, ?, ?, ?)`,
			d.Volume, f.Path, f.Type, int64(f.Mode), f.UID, f.GID, f.Modified, textOrBlob(f.Content))
	}
	for _, l := range d.Logs {
		// kubectl logs can only ask for the current attempt and the previous one.
		exec(`DELETE FROM container_log WHERE pod_uid = ? AND container = ? AND attempt <> ? - 1`,
			l.PodUID, l.Container, int64(l.Attempt))
		exec(`INSERT INTO container_log (position, namespace, pod, pod_uid, container, attempt, log)
			SELECT coalesce(max(position), 0) + ?, ?, ?, ?, ?, ?, ? FROM container_log`,
			int64(len(l.Log)+logRowOverhead), l.Namespace, l.Pod, l.PodUID, l.Container, int64(l.Attempt),
			textOrBlob(l.Log))
	}
	if len(d.Logs) > 0 {
		exec(`DELETE FROM container_log WHERE position <= (SELECT max(position) FROM container_log) - ?`,
			int64(retainedLogBytes))
	}
	for _, s := range d.Settings {
		exec(`REPLACE INTO setting (name, value) VALUES (?, ?)`, s.Name, s.Value)
	}
	res.Succeeded = true
}
