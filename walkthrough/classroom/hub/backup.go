package hub

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
)

// serveBackup sends a consistent copy of the class's file. No other program can read that, because its lock is what
// keeps a second hub out. The copy is complete before it is sent, so that a slow download blocks nobody.
func (h *hub) serveBackup(w http.ResponseWriter, r *http.Request) (any, error) {
	dir, err := os.MkdirTemp("", "kuberow-class-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	path := filepath.Join(dir, "class.db")
	if err := h.db.Class.BackUp(r.Context(), path); err != nil {
		return nil, fmt.Errorf("copy the class to %s: %w", os.TempDir(), err)
	}
	markAsDownload(w)
	r.Header.Del("Range") // a resumed download would join parts of two copies
	http.ServeFile(w, r, path)
	return nil, nil
}
