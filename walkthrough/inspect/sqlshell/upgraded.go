package sqlshell

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kuberow/internal/base/dbfile"
	"kuberow/server/datadir"
	"kuberow/walkthrough/internal/sqlquery"
)

// upgraded is a temporary copy of an older release's file, with this release's views.
type upgraded struct {
	*database
	remove      func()
	dataVersion int64 // of the original, when it was copied
}

// ReadUpgraded makes queries on a stopped file of an older release read an upgraded copy, as the other commands do.
// Any other statement needs the file itself, and so does the rest of its session.
//
// A file that cannot be upgraded is read as it is, because SQL is the way to repair it.
func (s *Shell) ReadUpgraded(ctx context.Context) {
	if !datadir.IsStoppedAndOutdated(ctx, s.file.Conn, s.file.path) {
		return
	}
	version := s.dataVersion(ctx)
	path, remove, err := datadir.TemporaryUpgrade(ctx, s.file.path)
	if err != nil {
		return
	}
	session, err := dbfile.OpenSession(ctx, path)
	if err != nil {
		remove()
		return
	}
	s.upgraded = &upgraded{&database{Session: session, path: path}, remove, version}
}

// dataVersion changes when another process commits. It is 0 for a file that cannot be read.
func (s *Shell) dataVersion(ctx context.Context) (version int64) {
	_ = s.file.Conn.QueryRowContext(ctx, "PRAGMA data_version").Scan(&version)
	return version
}

// useUpgraded points the shell at the copy until restore is called, if the copy can serve a script or dot command.
func (s *Shell) useUpgraded(ctx context.Context, text string) (restore func()) {
	original := s.file
	switch {
	case s.upgraded == nil:
	case s.dataVersion(ctx) != s.upgraded.dataVersion: // a server has started
		_ = s.closeUpgraded() // it has only been read
	case strings.HasPrefix(text, ".backup"), strings.HasPrefix(text, ".timeout"):
	case strings.HasPrefix(text, "."), !slices.ContainsFunc(sqlquery.Split(text), isNoQuery):
		s.file = s.upgraded.database
	default:
		_ = s.closeUpgraded()
		_, _ = fmt.Fprintln(s.Stderr, "Using the views of the older release that wrote this file. "+
			"To upgrade them, start kuberow serve on its data directory.")
	}
	return func() { s.file = original }
}

func isNoQuery(statement string) bool { return !sqlquery.IsSelect(statement) }

func (s *Shell) closeUpgraded() error {
	if s.upgraded == nil {
		return nil
	}
	u := s.upgraded
	s.upgraded = nil
	defer u.remove()
	return u.Close()
}
