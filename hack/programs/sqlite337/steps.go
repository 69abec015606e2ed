package main

import (
	"encoding/binary"
	"errors"
	"fmt"

	"modernc.org/libc"
	sqlite "modernc.org/sqlite/lib"
)

// printSteps runs a query and prints its cost as sqlite3 does. The driver does not report it, so this uses the C API.
// The process exits afterwards, which frees everything.
func printSteps(file, query string) error {
	tls := libc.NewTLS()
	name, nameErr := libc.CString(file)
	text, textErr := libc.CString(query)
	if err := errors.Join(nameErr, textErr); err != nil {
		return err
	}
	const size = 8
	out := libc.Xcalloc(tls, 1, size) // receives a pointer
	received := func() uintptr { return uintptr(binary.NativeEndian.Uint64(libc.GoBytes(out, size))) }

	status := sqlite.Xsqlite3_open_v2(tls, name, out, sqlite.SQLITE_OPEN_READONLY, 0)
	db := received()
	if status == sqlite.SQLITE_OK {
		status = sqlite.Xsqlite3_prepare_v2(tls, db, text, -1, out, 0)
	}
	statement := received()
	for status == sqlite.SQLITE_OK || status == sqlite.SQLITE_ROW {
		status = sqlite.Xsqlite3_step(tls, statement)
	}
	if status != sqlite.SQLITE_DONE {
		return errors.New(libc.GoString(sqlite.Xsqlite3_errmsg(tls, db)))
	}
	fmt.Println("VM-steps:", sqlite.Xsqlite3_stmt_status(tls, statement, sqlite.SQLITE_STMTSTATUS_VM_STEP, 0))
	return nil
}
