package sqlstore

import (
	"os"
	"runtime"
)

// On Linux, syncing a file that has grown also commits the file system's journal, and takes about twice as long as
// syncing overwritten blocks. The WAL is empty after every pause, so most bursts of writes would pay that for each
// commit. The store therefore extends the WAL with zeros, ahead of the commits. SQLite ignores them, because a WAL ends
// at its first invalid frame. fallocate would not help: the first write to such a block also changes metadata.
//
// The commit after an extension also syncs the zeros, which shows in the p99 latency. Smaller extensions avoid that,
// but lose most of the throughput that the reserve gains.

const (
	walFrameBytes = 24 + 4096 // a frame's header and page

	// The reserve starts at minWALReserve of commits, and is as large as they are, up to maxWALReserve.
	minWALReserve = 1 << 20
	maxWALReserve = 4 << 20

	// zeroBlockBytes is the size of one write. Larger ones create large folios, which are slower to overwrite in part.
	zeroBlockBytes = 64 << 10
)

// reserveWAL extends a WAL that has pages in use, if half of its reserve is gone. The write lock is held.
// A failure only costs speed, and the next commit reports a full disk itself.
func (s *Store) reserveWAL(pages int64) {
	used := pages * walFrameBytes
	if runtime.GOOS != "linux" || s.noSync || used < minWALReserve {
		return
	}
	want := min(used+min(used, maxWALReserve), s.wal.limit*walFrameBytes+minWALReserve)
	size := s.WALSize()
	if size >= (used+want)/2 {
		return
	}
	// Appending cannot overwrite a frame. SQLite holds no lock on this file, so closing it releases none.
	file, err := os.OpenFile(s.path+"-wal", os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return
	}
	defer file.Close()
	if info, err := file.Stat(); err != nil || !os.SameFile(info, s.place[file.Name()]) {
		return
	}
	zeros := make([]byte, zeroBlockBytes)
	for ; size < want && err == nil; size += zeroBlockBytes {
		_, err = file.Write(zeros)
	}
}
