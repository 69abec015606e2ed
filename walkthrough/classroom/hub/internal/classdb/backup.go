package classdb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"kuberow/internal/base/dbfile"
)

// backupPrefix starts the label of a backup that no hub has opened yet. Other labels are hexadecimal.
const backupPrefix = "backup"

// BackUp writes a consistent copy of the class to a new file.
func (c Class) BackUp(ctx context.Context, path string) error {
	ctx = context.WithoutCancel(ctx) // see connect
	conn, err := c.db.Conn(ctx)
	if err != nil {
		return err
	}
	if err := errors.Join(dbfile.Copy(ctx, conn, path), conn.Close()); err != nil {
		return err
	}
	return markAsBackup(path)
}

func markAsBackup(path string) error {
	db, err := sql.Open("sqlite", dbfile.URI(path, "mode=rw"))
	if err != nil {
		return err
	}
	host, _ := os.Hostname() // without it, the backup keeps its flags on any machine
	_, err = db.Exec(`UPDATE class SET label = ? || label`, backupPrefix)
	if err == nil {
		_, err = db.Exec(`UPDATE class_flags SET flags = json_set(flags, '$.backupOf', ?)`, host)
	}
	return errors.Join(err, db.Close())
}

// checkJournal rejects a backup that replaced the file of a crashed hub. SQLite cannot tell that the rollback journal
// belongs to that other file, and would damage both by applying it to the backup.
func checkJournal(path string) error {
	info, err := os.Stat(path + "-journal")
	if err == nil && info.Size() > 0 && strings.HasPrefix(peekLabel(path), backupPrefix) {
		return fmt.Errorf("%[1]s is a backup, but %[1]s-journal belongs to the file that it replaced; "+
			"move the backup to an empty directory, and give that file the name %[1]s again", filepath.Base(path))
	}
	return nil
}
