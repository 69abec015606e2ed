package filelock

import "os"

// An owner locks a file and then marks it, so a marked file without a lock shows that its owner has died.
// The mark also tells the file from one of the user's.
const mark = "kuberow locks this file while it works; without the lock, it was killed\n"

// Own creates, locks and marks a file. Without locks or disk space it stays unmarked, and never counts as abandoned.
// Closing the file abandons it; [Disown] does not.
func Own(path string) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return nil, err
	}
	if locked, _ := Try(f); locked {
		_, _ = f.WriteString(mark)
	}
	return f, nil
}

// Disown closes and removes a file from [Own].
func Disown(f *os.File) {
	_ = f.Truncate(0) // before the lock is released
	_ = f.Close()
	_ = os.Remove(f.Name())
}

// IsAbandoned reports whether the owner of a file has certainly died.
func IsAbandoned(path string) bool {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }()
	if !isMarked(f) { // its owner may be about to take the lock
		return false
	}
	locked, _ := Try(f)
	return locked && isMarked(f) // its owner may have disowned it in between
}

func isMarked(f *os.File) bool {
	text := make([]byte, len(mark)+1)
	n, _ := f.ReadAt(text, 0)
	return string(text[:n]) == mark
}
