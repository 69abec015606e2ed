package class

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"

	"kuberow/internal/base/dbfile"
)

// serveBackup sends a consistent copy of the class's file. No other program can read that, because its lock is what
// keeps a second hub out. The copy is complete before it is sent, so that a slow download blocks nobody.
func (h *hub) serveBackup(w http.ResponseWriter, r *http.Request) (any, error) {
	dir, err := os.MkdirTemp("", "kuberow-class-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	ctx := context.WithoutCancel(r.Context()) // see openStore
	conn, err := h.db.Conn(ctx)
	if err != nil {
		return nil, err
	}
	path := filepath.Join(dir, "class.db")
	if err := errors.Join(dbfile.Copy(ctx, conn, path), conn.Close()); err != nil {
		return nil, fmt.Errorf("copy the class to %s: %w", os.TempDir(), err)
	}
	markAsDownload(w)
	r.Header.Del("Range") // a resumed download would join parts of two copies
	http.ServeFile(w, r, path)
	return nil, nil
}
