package settings

import (
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"kuberow/sqlstore"
)

// Record is the JSON of a row that holds remembered flags. It names files, and never holds their contents.
//
// The row "flags" has those of the latest start that changed them. It is all that a single member needs, and what a
// fork, a restored snapshot and a new member begin with. Each of several members also has a row of its own, because
// members on different machines have different files.
type Record struct {
	Flags map[string][]string `json:"flags"` // only those that differ from their default

	// FromDataDir maps an absolute path to the same path from the data directory, for when both have moved.
	FromDataDir map[string]string `json:"fromDataDir,omitempty"`
}

// memberSetting includes the cluster's ID, because a fork or a restored snapshot numbers its members from 1 again.
func memberSetting(cluster int64, member uint64) string {
	return fmt.Sprintf("%s/%x/%d", flagsSetting, cluster, member)
}

// storedRecord returns the record that applies to this member, and the name of its row.
func (s *Settings) storedRecord() (r Record, row string, err error) {
	row = memberSetting(s.Stored.ClusterID, s.Stored.MemberID)
	if !s.Stored.has(row) {
		row = flagsSetting
	}
	if s.Stored.has(row) {
		err = json.Unmarshal([]byte(s.Stored.Rows[row]), &r)
	}
	return Record{Flags: cloneOrMake(r.Flags), FromDataDir: cloneOrMake(r.FromDataDir)}, row, err
}

// ClusterDomain returns the --cluster-domain that the cluster remembers, or the default.
func (s *Stored) ClusterDomain() (string, error) {
	r, row, err := (&Settings{Stored: *s}).storedRecord()
	if err != nil {
		return "", fmt.Errorf("read the setting %s: %w", row, err)
	}
	if values := r.Flags["cluster-domain"]; len(values) > 0 {
		return values[0], nil
	}
	return Defaults().ClusterDomain, nil
}

func cloneOrMake[V any](m map[string]V) map[string]V {
	clone := map[string]V{}
	maps.Copy(clone, m)
	return clone
}

// RowsToSave returns the rows of the setting table that this start changes.
func (s *Settings) RowsToSave() []sqlstore.Pair {
	text, _ := json.Marshal(s.Memory.record) // it has only strings
	own := memberSetting(s.Stored.ClusterID, s.Stored.MemberID)
	var rows []sqlstore.Pair
	if s.Memory.changed {
		rows = append(rows, sqlstore.Pair{Name: flagsSetting, Value: string(text)})
	}
	// A member without a row of its own would follow the flags of the next one that restarts.
	needsOwn := s.Mode == Replicated && s.CommandLine && !s.Stored.has(own)
	ownOutdated := s.Memory.changed && (s.Mode == Replicated || s.Stored.has(own))
	if needsOwn || ownOutdated {
		rows = append(rows, sqlstore.Pair{Name: own, Value: string(text)})
	}
	return rows
}

// notePath returns the form in which a path is recorded.
func (s *Settings) notePath(r Record, path string, host Host) string {
	if s.Mode == Deterministic { // the same commands must give the same rows in any directory
		return path
	}
	return r.NotePath(host.Abs(path), host.Abs(s.DataDir))
}

// NotePath records where a file is from the data directory, and returns its path. Both paths are absolute.
func (r Record) NotePath(path, dir string) string {
	if relative, err := filepath.Rel(dir, path); err == nil {
		r.FromDataDir[path] = filepath.ToSlash(relative)
	}
	return path
}

// FindPath returns where a recorded file is now. A file inside the data directory moves with it, so a copy of the
// directory uses its own. Any other file is where it was, unless it has moved together with the directory.
func (r Record) FindPath(recorded, dir string, check func(path string) error) (string, error) {
	candidates := []string{recorded, r.beside(recorded, dir)}
	if filepath.IsLocal(filepath.FromSlash(r.FromDataDir[recorded])) {
		slices.Reverse(candidates)
	}
	for _, path := range candidates {
		if check(path) == nil {
			return path, nil
		}
	}
	return recorded, check(recorded)
}

// beside returns where a recorded file is if it has moved together with the data directory.
func (r Record) beside(recorded, dir string) string {
	relative, known := r.FromDataDir[recorded]
	if !known {
		return recorded
	}
	return filepath.Join(dir, filepath.FromSlash(relative))
}

// DropUnusedPaths removes the entries of FromDataDir that no flag refers to.
func (r Record) DropUnusedPaths() {
	used := slices.Concat(slices.Collect(maps.Values(r.Flags))...)
	maps.DeleteFunc(r.FromDataDir, func(path, _ string) bool { return !slices.Contains(used, path) })
}
