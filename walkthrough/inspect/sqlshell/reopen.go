package sqlshell

import (
	"context"
	"errors"
	"fmt"

	"kuberow/internal/base/dbfile"
)

// reopenIfReplaced connects to the database that is now at the shell's path. A write through the old connection would
// be lost, or would corrupt a restored file.
func (s *Shell) reopenIfReplaced(ctx context.Context) error {
	file := s.file
	if file.replaced == nil {
		if file.replaced = file.Check(); file.replaced == nil {
			return nil
		}
		// Neither statement reads the file.
		err := file.Conn.QueryRowContext(ctx, "PRAGMA query_only").Scan(&file.queryOnly)
		_, inTransaction := file.Conn.ExecContext(ctx, "BEGIN")
		if err := errors.Join(err, s.closeUpgraded(), file.Close()); err != nil {
			return err
		}
		if inTransaction != nil {
			return fmt.Errorf("%w; the open transaction was rolled back", file.replaced)
		}
	}
	session, err := dbfile.OpenSession(ctx, file.path)
	if err != nil {
		return fmt.Errorf("the database was moved or replaced, and cannot be opened again: %w", err)
	}
	_, _ = fmt.Fprintf(s.Stderr, "Warning: %v. Opened it again, without any temporary tables.\n", file.replaced)
	*file = database{Session: session, path: file.path, queryOnly: file.queryOnly}
	_, err = file.Conn.ExecContext(ctx, fmt.Sprint("PRAGMA query_only = ", file.queryOnly))
	return err
}
