package tables

import (
	"encoding/binary"
	"errors"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"modernc.org/libc"
	sqlite3 "modernc.org/sqlite/lib"
)

// ownDriver stands for the SQLite inside kuberow, where steps expects the name of a program.
const ownDriver = "kuberow's driver"

// steps returns how many instructions SQLite's virtual machine executes for a query.
func steps(t *testing.T, program string, s *store, query string) int {
	t.Helper()
	if program == ownDriver {
		return driverSteps(t, s.path, query)
	}
	out, err := exec.Command(program, "-readonly", "-cmd", ".stats vmstep", s.path, query).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", program, query, err, out)
	}
	_, count, _ := strings.Cut(string(out), "VM-steps:")
	n, err := strconv.Atoi(strings.TrimSpace(count))
	if err != nil {
		t.Fatalf("%s does not report its steps: %v", program, err)
	}
	return n
}

// driverSteps uses the C API, because the driver does not report the steps.
func driverSteps(t *testing.T, path, query string) int {
	t.Helper()
	tls := libc.NewTLS()
	defer tls.Close()
	name, nameErr := libc.CString(path)
	defer libc.Xfree(tls, name)
	text, textErr := libc.CString(query)
	defer libc.Xfree(tls, text)
	if err := errors.Join(nameErr, textErr); err != nil {
		t.Fatal(err)
	}
	const size = 8
	out := libc.Xcalloc(tls, 1, size) // receives a pointer
	defer libc.Xfree(tls, out)
	received := func() uintptr { return uintptr(binary.NativeEndian.Uint64(libc.GoBytes(out, size))) }

	status := sqlite3.Xsqlite3_open_v2(tls, name, out, sqlite3.SQLITE_OPEN_READONLY, 0)
	db := received()
	defer sqlite3.Xsqlite3_close_v2(tls, db)
	if status != sqlite3.SQLITE_OK {
		t.Fatalf("open %s: error %d", path, status)
	}
	status = sqlite3.Xsqlite3_prepare_v2(tls, db, text, -1, out, 0)
	statement := received()
	defer sqlite3.Xsqlite3_finalize(tls, statement)
	for status == sqlite3.SQLITE_OK || status == sqlite3.SQLITE_ROW {
		status = sqlite3.Xsqlite3_step(tls, statement)
	}
	if status != sqlite3.SQLITE_DONE {
		t.Fatalf("%s: %s", query, libc.GoString(sqlite3.Xsqlite3_errmsg(tls, db)))
	}
	return int(sqlite3.Xsqlite3_stmt_status(tls, statement, sqlite3.SQLITE_STMTSTATUS_VM_STEP, 0))
}
