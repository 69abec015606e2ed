package sqlshell

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strconv"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"kuberow/raftlog"
	"kuberow/sqlstore"
)

// selectNoEffect explains why an entry has no request. Compaction deletes requests, but none after its revision.
const selectNoEffect = `SELECT CASE
		WHEN ?1 > applied_index THEN 'not applied yet'
		WHEN compact_revision = 0 OR EXISTS (SELECT * FROM request WHERE id < ?1 AND revision >= compact_revision)
			THEN 'no key changed: it was rejected, or had nothing to do'
		ELSE 'unknown: its history was compacted'
	END FROM raft_state, store WHERE NOT EXISTS (SELECT * FROM request WHERE id = ?1)`

// entry prints a row of raft_log, by default the newest, with one column for each field of its command.
func (s *Shell) entry(ctx context.Context, args []string) error {
	var index any
	if len(args) > 0 {
		n, err := strconv.ParseInt(args[0], 10, 64)
		if err != nil || len(args) > 1 {
			return errors.New("usage: .entry [INDEX]")
		}
		index = n
	}
	r, err := s.query(ctx, `SELECT idx, term, type, op, data FROM raft_log
		WHERE idx = coalesce(?, (SELECT max(idx) FROM raft_log))`, index)
	if err != nil {
		return err
	}
	if len(r.rows) == 0 {
		return errors.New("the log has no such entry; SELECT min(idx), max(idx) FROM raft_log shows what it keeps")
	}
	row := r.rows[0]
	data, _ := row[4].([]byte)
	r.columns = r.columns[:4]
	r.rows[0] = row[:4]
	command, err := decodeEntry(cellText(row[2]), data)
	if err != nil {
		return fmt.Errorf("entry %v: %w", row[0], err)
	}
	r.flatten("", reflect.ValueOf(command))
	if command != nil && command.Txn != nil {
		outcomes, err := s.column(ctx, selectNoEffect, row[0])
		if err != nil {
			return err
		}
		for _, outcome := range outcomes {
			r.flatten(".outcome", reflect.ValueOf(outcome))
		}
	}
	return s.print(ctx, r, 1) // too narrow for a table, so each field gets a line
}

// decodeEntry returns nil for an entry without a command, such as a new leader's.
func decodeEntry(entryType string, data []byte) (*sqlstore.Command, error) {
	var change interface {
		proto.Message
		GetContext() []byte
	}
	switch entryType {
	case "conf":
		change = &pb.ConfChange{}
	case "conf v2":
		change = &pb.ConfChangeV2{}
	}
	if change != nil {
		if err := proto.Unmarshal(data, change); err != nil {
			return nil, err
		}
		data = change.GetContext()
	}
	if len(data) == 0 {
		return nil, nil
	}
	return raftlog.Decode(data)
}

// enumNames spells out the constants in a command.
var enumNames = map[any]string{
	sqlstore.OpPut: "put", sqlstore.OpDelete: "delete",
	sqlstore.CompareMod: "mod_revision", sqlstore.CompareCreate: "create_revision",
	sqlstore.CompareVersion: "version", sqlstore.CompareValue: "value", sqlstore.CompareLease: "lease",
	sqlstore.CompareUnchanged: "unchanged since",
	sqlstore.Equal:            "equal", sqlstore.NotEqual: "not equal",
	sqlstore.Greater: "greater", sqlstore.Less: "less",
}

// flatten adds the fields of a value to the result's only row, named by their path in sqlstore.Command.
// It leaves out empty fields, except for the number in a comparison, where 0 means that the key must not exist.
func (r *result) flatten(path string, v reflect.Value) {
	add := func(value any) {
		r.columns = append(r.columns, path[1:])
		r.rows[0] = append(r.rows[0], value)
	}
	switch kind := v.Kind(); {
	case v.IsZero():
	case kind == reflect.Pointer:
		r.flatten(path, v.Elem())
	case kind == reflect.Struct:
		for i := range v.NumField() {
			if field := v.Type().Field(i); field.IsExported() {
				r.flatten(path+"."+field.Name, v.Field(i))
			}
		}
		if c, ok := v.Interface().(sqlstore.Compare); ok && c.Int == 0 && c.Target != sqlstore.CompareValue {
			path += ".Int"
			add(int64(0))
		}
	case kind == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		add(v.Bytes())
	case kind == reflect.Slice:
		for i := range v.Len() {
			r.flatten(fmt.Sprintf("%s[%d]", path, i), v.Index(i))
		}
	case kind == reflect.Uint8 && enumNames[v.Interface()] != "":
		add(enumNames[v.Interface()])
	case v.CanInt():
		add(v.Int())
	default:
		add(v.Interface())
	}
}
