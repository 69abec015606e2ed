package rest

import (
	"context"
	"net/http"
	"slices"

	"kuberow/api/kinds"
	"kuberow/internal/encryption"
	"kuberow/sqlstore"
)

// Encryption at rest. Rows are decrypted as they are read and encrypted as they are proposed, so the verbs, the
// renderer and their caches see only plain ones. The store's rows are shared, and must be copied first.

func isSecret(res *kinds.Resource) bool { return res.Name == "secrets" && res.Group == "" }

// decrypt replaces the value of the caller's copy of a row, and reports whether the row is stale.
func (r *REST) decrypt(kv *sqlstore.KV) (stale bool, err error) {
	kv.Value, stale, err = r.Cluster.Encryption.Decrypt(kv.Key, kv.Value)
	return stale, err
}

func (r *REST) decryptRows(res *kinds.Resource, rows []sqlstore.KV) ([]sqlstore.KV, error) {
	if !isSecret(res) {
		return rows, nil
	}
	rows = slices.Clone(rows)
	for i := range rows {
		if _, err := r.decrypt(&rows[i]); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

func (r *REST) decryptChange(res *kinds.Resource, ch *sqlstore.Change) (*sqlstore.Change, error) {
	if !isSecret(res) {
		return ch, nil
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
	sent, ops := *cmd, slices.Clone(cmd.Txn.Then)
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

// serveUnsafeDelete removes a Secret whose key is lost. As upstream, it needs a verb of its own, and skips admission,
// preconditions and finalizers.
func (c *call) serveUnsafeDelete() error {
	if err := c.authorize("unsafe-delete-ignore-read-errors"); err != nil {
		return err
	}
	kv, there, err := c.rest.Store.Get(c.Ctx, c.key(), 0)
	if err != nil {
		return err
	}
	if !there {
		return c.notFound()
	}
	if _, _, err = c.rest.Cluster.Encryption.Decrypt(kv.Key, kv.Value); err == nil { // it has become readable
		return c.modified()
	}
	placeholder, err := encryption.Placeholder(kv.Value, err)
	if err == nil && !c.DryRun {
		_, err = c.remove(&row{kv: kv, obj: placeholder})
	}
	if err != nil {
		return err
	}
	return c.response().Status(http.StatusOK, c.success(placeholder))
}
