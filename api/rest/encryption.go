package rest

import (
	"context"
	"slices"

	"kuberow/api/encryption"
	"kuberow/api/kinds"
	"kuberow/api/wire"
	"kuberow/sqlstore"
)

// Encryption at rest. Rows are decrypted as they are read and encrypted as they are proposed, so the verbs, the
// renderer and their caches see only plain ones. The store's rows are shared, and must be copied first.

func isSecret(res *kinds.Resource) bool { return res.Name == "secrets" && res.Group == "" }

// decrypt replaces the value of the caller's copy of a row, and reports whether the row is stale. It also rejects a
// value that is not JSON, so that the error names the row.
func (r *REST) decrypt(kv *sqlstore.KV) (stale bool, err error) {
	if kv.Version == 0 {
		return false, nil
	}
	plain, err := r.Cluster.Encryption.Open(kv.Key, kv.Value)
	if err != nil {
		return false, err
	}
	kv.Value = plain.Value
	if plain.ManagedFields != nil {
		kv.ManagedFields = plain.ManagedFields
	}
	return plain.Stale, wire.CheckStoredForm(kv)
}

func (l *lister) decryptRows(ctx context.Context, rows []sqlstore.KV) ([]sqlstore.KV, error) {
	secrets := isSecret(l.res)
	if secrets {
		rows = slices.Clone(rows)
	}
	for i := range rows {
		var err error
		if secrets {
			_, err = l.rest.decrypt(&rows[i])
		} else {
			err = wire.CheckStoredForm(&rows[i])
		}
		if err != nil {
			return nil, l.rowError(ctx, &rows[i], err)
		}
	}
	return rows, nil
}

func (r *REST) decryptChange(res *kinds.Resource, ch *sqlstore.Change) (*sqlstore.Change, error) {
	if !isSecret(res) {
		shown := &ch.KV
		if ch.Version == 0 && ch.Prev != nil {
			shown = ch.Prev
		}
		if shown.Version == 0 {
			return ch, nil
		}
		return ch, wire.CheckStoredForm(shown)
	}
	plain := &sqlstore.Change{KV: ch.KV}
	_, err := r.decrypt(&plain.KV)
	if err == nil && ch.Prev != nil {
		plain.Prev = new(*ch.Prev)
		_, err = r.decrypt(plain.Prev)
	}
	return plain, err
}

// encryptingProposer encrypts the Secrets of a transaction. Its result has their plain values again.
type encryptingProposer struct {
	next Proposer
	keys *encryption.Keys
}

// Propose implements Proposer.
func (p encryptingProposer) Propose(ctx context.Context, cmd *sqlstore.Command) (_ *sqlstore.Result, err error) {
	if cmd.Txn == nil || !p.keys.Encrypts() {
		return p.next.Propose(ctx, cmd)
	}
	sent := *cmd
	ops := slices.Clone(cmd.Txn.Then)
	sent.Txn = &sqlstore.Txn{Compare: cmd.Txn.Compare, Then: ops} // the verbs have no Else
	for i := range ops {
		if ops[i].Value, err = p.keys.Encrypt(ops[i].Key, ops[i].Value); err != nil {
			return nil, err
		}
	}
	applied, err := p.next.Propose(ctx, &sent)
	if err != nil || !applied.Succeeded {
		return applied, err
	}
	res := *applied
	res.Rows = slices.Clone(res.Rows)
	for i := range res.Rows {
		res.Rows[i].Value = cmd.Txn.Then[i].Value
	}
	return &res, nil
}
