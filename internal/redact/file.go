package redact

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// inspectedBytes is how much of a file Sensitive reads.
const inspectedBytes = 1 << 20

var (
	databaseName = regexp.MustCompile(`^cluster\.db|-(wal|shm|journal)$`)
	keyFile      = regexp.MustCompile(`PRIVATE KEY-----\r?\n|client-key-data"?: `)
	secretKind   = regexp.MustCompile(`\bkind"?:\s*["']?Secret(List)?\b`)
	secretData   = regexp.MustCompile(`\b(data|stringData)"?:`)
)

// Sensitive describes a file that must not be published, such as "a private key", or returns "" for any other file.
// It catches accidents, such as sharing a data directory, and does not look inside archives.
func Sensitive(path string) (string, error) {
	const database = "a database that may hold Secrets"
	// These are not even opened: closing a file drops the locks that SQLite holds on it in this process.
	if _, err := os.Stat(path + "-shm"); err == nil || databaseName.MatchString(filepath.Base(path)) {
		return database, nil
	}
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	head, err := io.ReadAll(io.LimitReader(file, inspectedBytes))
	if err != nil {
		return "", err
	}
	const boltMagic = "\xed\xda\x0c\xed" // at offset 16 of an etcd snapshot
	manifest := slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(path)))
	switch {
	case bytes.HasPrefix(head, []byte("SQLite format 3\x00")), len(head) >= 20 && string(head[16:20]) == boltMagic:
		return database, nil
	case !bytes.Contains(head, []byte{0}) && keyFile.Match(head):
		return "a private key", nil
	case manifest && secretKind.Match(head) && secretData.Match(head):
		return "a Secret", nil
	}
	return "", nil
}
