package server

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"kuberow/api/encryption"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// That a cluster encrypts is a row of the setting table, so every member, fork and snapshot knows it. The keys stay in
// a file. A server without them starts, and refuses to store a Secret.

// keysInterval is how often the file is read, with automatic reload or while it is missing.
const keysInterval = time.Second

// encryptionKeys are the keys of --encryption-provider-config.
type encryptionKeys struct {
	encryption.Source
	remembered bool                  // the path comes from an earlier start
	problem    atomic.Pointer[error] // why the file was last rejected, until it has been read once
}

// loadEncryption rejects a file that the user passes and that cannot be read. A remembered one may be missing.
func loadEncryption(config *settings.Settings) (*encryptionKeys, error) {
	k := &encryptionKeys{remembered: config.Memory.Recalls(settings.EncryptionFlag)}
	k.Deterministic = config.Mode == settings.Deterministic
	k.Path = config.EncryptionConfigFile
	_, err := k.load()
	if err != nil && !k.remembered {
		return nil, err
	}
	if err != nil {
		k.problem.Store(&err)
	}
	return k, nil
}

func (k *encryptionKeys) load() (changed bool, err error) {
	if k.remembered { // a database may name anything, and reading a pipe would block
		if err := (settings.ThisHost{}).CheckFile(k.Path); err != nil {
			return false, fmt.Errorf("--%s=%s: %w", settings.EncryptionFlag, k.Path, err)
		}
	}
	return k.Load()
}

// whyMissing says why a server has no keys, and what to do about it.
func (k *encryptionKeys) whyMissing() string {
	if problem := k.problem.Load(); problem != nil {
		return fmt.Sprintf("%v; put the file back, or restart with its new path", *problem)
	}
	return "restart it with --" + settings.EncryptionFlag + " FILE"
}

// watchEncryption warns of missing keys and of Secrets that cannot be decrypted, at the start and after each reload.
func (c *Cluster) watchEncryption() {
	k := c.encryption
	check := func(ctx context.Context) {
		if err := k.Check(ctx, c.store.TableReader()); err != nil && ctx.Err() == nil {
			c.log.Warn("some Secrets cannot be read", "error", err)
		}
	}
	switch problem := k.problem.Load(); {
	case k.Config() == nil && c.api.secrets.encrypts.Load():
		c.log.Warn("this cluster encrypts Secrets, and this server has no keys to read or store them: " + k.whyMissing())
	case problem != nil:
		c.log.Warn("cannot read the remembered encryption configuration; Secrets are stored unencrypted, as it last "+
			"said", "error", *problem)
		fallthrough
	default:
		c.spawn(check)
	}
	if !c.config.EncryptionConfigReload && k.problem.Load() == nil {
		return
	}
	var reported string
	c.poll(keysInterval, func(ctx context.Context) {
		waiting := k.problem.Load() != nil
		if !waiting && !c.config.EncryptionConfigReload {
			return
		}
		switch changed, err := k.load(); {
		case err != nil && waiting:
			k.problem.Store(&err)
		case err != nil && err.Error() != reported:
			reported = err.Error()
			c.log.Warn("keeping the previous encryption configuration", "error", err)
		case err == nil && changed:
			reported = ""
			k.problem.Store(nil)
			c.log.Info("reloaded the encryption configuration")
			check(ctx)
		}
	})
}

// secretGuard stands between the API server and Raft. It keeps two invariants: the cluster is marked as encrypting
// before its first encrypted Secret is written, and while it is so marked, no Secret is written unencrypted. Only a
// configuration whose first provider is identity removes the mark.
type secretGuard struct {
	member *member
	keys   *encryptionKeys

	mu       sync.Mutex  // held while the row is compared and written
	encrypts atomic.Bool // the row as last seen or, without one, what the stored Secrets show
	recorded bool        // the row exists; guarded by mu
}

func newSecretGuard(config *settings.Settings, m *member, keys *encryptionKeys) *secretGuard {
	g := &secretGuard{member: m, keys: keys}
	g.encrypts.Store(config.Stored.Encrypts())
	_, g.recorded = config.Stored.Rows[settings.EncryptsSetting]
	return g
}

// Propose implements rest.Proposer.
func (g *secretGuard) Propose(ctx context.Context, cmd *sqlstore.Command) (*sqlstore.Result, error) {
	if cmd.Txn != nil && g.member.config.Mode.Writable() {
		for _, op := range cmd.Txn.Then {
			if op.Type != sqlstore.OpPut || !strings.HasPrefix(op.Key, encryption.SecretPrefix) {
				continue
			}
			if err := g.admit(ctx, encryption.ParseRow(op.Value) != nil); err != nil {
				return nil, err
			}
		}
	}
	return g.member.proposer.Propose(ctx, cmd)
}

func (g *secretGuard) admit(ctx context.Context, encrypted bool) error {
	if err := g.recordConfiguration(ctx); err != nil {
		return fmt.Errorf("record whether the cluster encrypts: %w", err)
	}
	switch {
	case encrypted || !g.encrypts.Load():
		return nil
	case g.keys.Config() != nil: // the write began before a reload
		return apierrors.NewServiceUnavailable("the encryption configuration has just changed; try again")
	}
	return apierrors.NewServiceUnavailable(
		"this cluster encrypts Secrets, and this server has no keys to store one: " + g.keys.whyMissing())
}

// recordConfiguration makes the row say what this server's configuration does. Without a configuration, it only
// records what was inferred, because compaction could remove the evidence.
func (g *secretGuard) recordConfiguration(ctx context.Context) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.member.config.Mode == settings.Replicated { // another member may have changed it
		value, err := settings.ReadSetting(ctx, g.member.store.TableReader(), settings.EncryptsSetting)
		if err != nil {
			return err
		}
		if value != "" {
			g.recorded = true
			g.encrypts.Store(value != "false")
		}
	}
	was := g.encrypts.Load()
	now := was
	if g.keys.Config() != nil {
		now = g.keys.Encrypts()
	}
	if now == was && (g.recorded || !now) {
		return nil
	}
	row := sqlstore.Pair{Name: settings.EncryptsSetting, Value: strconv.FormatBool(now)}
	if err := g.member.saveSettings(ctx, row); err != nil {
		return err
	}
	g.recorded = true
	g.encrypts.Store(now)
	return nil
}
