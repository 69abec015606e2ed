package raftlog

import (
	"bytes"
	"fmt"

	"github.com/vmihailenco/msgpack/v5"

	"kuberow/sqlstore"
)

// How a command stands in the log: msgpack in raft_log.data, and its gist in
// raft_log.op and key for those who read the table.
//
// While members are replaced one by one, old and new ones read the same log. So a field that is new here is written one release after the one
// that reads it first, or once the members report a schema that has it (PodData), and none is taken away.
// A member that meets a field which it does not know ends, and says so (work.go): to leave
// it out would give it other rows than the others have. The newer kuberow then goes on in its directory.

// encode is a command as bytes.
func encode(cmd *sqlstore.Command) ([]byte, error) {
	size := 512
	if cmd.Txn != nil {
		for _, op := range cmd.Txn.Then {
			size += len(op.Value) + len(op.ManagedFields) + 512
		}
	}
	data := bytes.NewBuffer(make([]byte, 0, size)) // to grow it on the way took a tenth of the memory of a create
	enc := msgpack.GetEncoder()
	defer msgpack.PutEncoder(enc)
	enc.Reset(data)
	if err := enc.Encode(cmd); err != nil {
		return nil, fmt.Errorf("encode command: %w", err)
	}
	return data.Bytes(), nil
}

// Decode is the command in raft_log.data, if all of it is known here.
func Decode(data []byte) (*sqlstore.Command, error) {
	cmd, dec := &sqlstore.Command{}, decoder(data)
	dec.DisallowUnknownFields(true)
	if err := dec.Decode(cmd); err != nil {
		return nil, fmt.Errorf("decode command: %w", err)
	}
	return cmd, nil
}

// fromNewer says whether data that Decode refuses is a command nevertheless, with fields that are not known here.
func fromNewer(data []byte) bool { return decoder(data).Decode(&sqlstore.Command{}) == nil }

// decoder is one of its own for each command. The library's pool keeps a decoder's buffer, which grows by a
// megabyte at each text that claims to be longer than the data: a few thousand such texts took gigabytes.
func decoder(data []byte) *msgpack.Decoder {
	dec := msgpack.NewDecoder(bytes.NewReader(data))
	dec.UsePreallocateValues(true)
	return dec
}

// peekID reads no more of an encoded command than its ID, which stands first.
// Raft hands out copies of what was proposed, so this is how a member finds its own again
// without decoding whole objects.
func peekID(data []byte) (id sqlstore.CommandID, ok bool) {
	dec := decoder(data)
	if n, err := dec.DecodeMapLen(); err != nil || n < 1 {
		return id, false
	}
	if name, err := dec.DecodeString(); err != nil || name != "id" {
		return id, false
	}
	return id, dec.Decode(&id) == nil
}

// gist is what a reader of the log wants to see without decoding.
func gist(cmd *sqlstore.Command) (op, key string) {
	switch {
	case cmd.Txn != nil:
		return gistOfTxn(cmd.Txn)
	case cmd.LeaseGrant != nil:
		return "lease grant", ""
	case cmd.LeaseRevoke != nil && cmd.LeaseRevoke.Expired:
		return "lease expire", ""
	case cmd.LeaseRevoke != nil:
		return "lease revoke", ""
	case cmd.LeaseKeep != nil:
		return "lease keep", ""
	case cmd.LeaseRenew != nil:
		return "lease renew all", ""
	case cmd.PodData != nil:
		return "pod data", ""
	case cmd.Compact != nil:
		return "compact", ""
	case cmd.Member != nil && cmd.Member.Removed:
		return "member remove", cmd.Member.Name
	case cmd.Member != nil && cmd.Member.Learner:
		return "member add", cmd.Member.Name
	case cmd.Member != nil:
		return "member promote", cmd.Member.Name
	}
	return "nothing", ""
}

// gistOfTxn names the first operation; whether it will be made, apply decides.
func gistOfTxn(t *sqlstore.Txn) (op, key string) {
	ops := t.Then
	if len(ops) == 0 {
		ops = t.Else
	}
	if len(ops) == 0 {
		return "txn", ""
	}
	op = "put"
	if ops[0].Type == sqlstore.OpDelete {
		op = "delete"
	}
	if len(ops) > 1 {
		op += fmt.Sprintf(" and %d more", len(ops)-1)
	}
	return op, ops[0].Key
}
