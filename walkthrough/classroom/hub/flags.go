package hub

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	flagrecord "kuberow/server/settings"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// Flags are the flags of kuberow class serve that a class stores. The command decides which those are.
type Flags struct {
	flagrecord.Record
	// BackupOf is the name of the machine that made a backup, until a hub has served the backup.
	BackupOf string `json:"backupOf,omitempty"`
	// Unknown means that an earlier release served the class last. It stored no flags.
	Unknown bool `json:"-"`
}

// ReadFlags returns the flags of a class's last start. A new class has none.
func ReadFlags(file string) (_ Flags, err error) {
	flags := Flags{Record: flagrecord.Record{Flags: map[string][]string{}, FromDataDir: map[string]string{}}}
	if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
		return flags, nil
	}
	path, err := filepath.Abs(file)
	if err != nil {
		return flags, err
	}
	db, err := classdb.Open(path, nil) // reading records no time
	if err != nil {
		return flags, classdb.ExplainDamage(file, err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	text, unknown, err := db.Class.Flags()
	if err != nil || text == nil {
		flags.Unknown = unknown
		return flags, classdb.ExplainDamage(file, err)
	}
	if err := json.Unmarshal(text, &flags); err != nil {
		return flags, fmt.Errorf("read the remembered flags in %s: %w; delete the row of the table class_flags, "+
			"and pass your flags again", file, err)
	}
	return flags, nil
}

// storeFlags comes after everything that a wrong flag can fail, and before the first request.
func (h *hub) storeFlags() error {
	text, _ := json.Marshal(h.Flags) // it has only strings
	return h.db.Class.SetFlags(text)
}
