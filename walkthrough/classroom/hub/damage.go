package hub

import (
	"errors"
	"fmt"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

// warnOfDamage does not stop the hub, so that the teacher can still export what is readable.
func (h *hub) warnOfDamage() {
	var result string
	switch err := h.db.Get(&result, `PRAGMA quick_check(1)`); {
	case err != nil:
		h.log.Printf("warning: check the class's file: %v", explainDamage(h.File, err))
	case result != "ok":
		h.log.Printf("warning: %s is damaged, so some work may be unreadable (see kuberow docs class)", h.File)
	}
}

// explainDamage does not wrap SQLite's error, because the command would then add advice about cluster.db.
func explainDamage(path string, err error) error {
	if e, ok := errors.AsType[*sqlite.Error](err); ok {
		switch e.Code() & 0xff {
		case sqlite3.SQLITE_CORRUPT:
			return fmt.Errorf("%s is damaged; restore a backup (see kuberow docs class)", path)
		case sqlite3.SQLITE_NOTADB:
			return fmt.Errorf("%s is damaged, or is not a class; restore a backup, or choose another --file", path)
		}
	}
	return err
}
