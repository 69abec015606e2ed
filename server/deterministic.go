package server

import (
	"context"
	cryptorand "crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"
	randv2 "math/rand/v2"
	"time"
	"uuid"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/api/auth/bootstrap"
	"kuberow/server/settings"
)

// serve --deterministic SEED: the same commands give the same database, row for row, so that docs and lessons can print what they
// show. Three things differ between two runs of a real cluster, and none of them here: who comes first (turns.go), what time it is, and
// what is drawn by lot.

// firstDay is when such a cluster begins. Clients have clocks of their own: it is in their past, so that no object is from their future.
var firstDay = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// fixed is what stands in for facts of this machine and this run; the zero value for nothing.
type fixed struct {
	keys    io.Reader // what the cluster's keys and serial numbers are made of
	podKeys io.Reader // of pod certificates, which no signer of the cluster issues; their requests are named after them
	until   time.Time // the end of certificates, which clients compare with their own clocks
	writes  int       // of the controllers, at a time
	port    int       // that objects name, whichever is free
}

// seededSources replaces what would differ in the next run, or on the next machine. The clock begins where it stood,
// or where --clock says. Nobody waits for its timers: simulated pods and controllers that take turns say when they want
// to be asked again.
func seededSources(config *settings.Settings) (*sources, error) {
	now, pinned := firstDay, config.Stored.PinnedClock
	if pinned != 0 {
		now = time.Unix(pinned, 0).UTC()
	}
	if !config.Clock.IsZero() {
		if err := checkNotBack(config.Clock, now); pinned != 0 && err != nil {
			return nil, err
		}
		now = config.Clock.UTC()
	}
	d := &draws{seed: config.Deterministic}
	d.from(0)
	fake := clocktesting.NewFakeClock(now)
	return &sources{
		clock: fake, random: d.suffix, uid: d.uid, fake: fake, draws: d,
		fixed: fixed{
			keys: secretDraws{d}, podKeys: d, until: time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC), writes: 1,
			port: settings.Defaults().SecurePort,
		},
	}, nil
}

// start runs the controllers until they are idle, then polls for writes from other processes.
func (t *turns) start(ctx context.Context) error {
	if err := bootstrap.Reconcile(ctx, t.api.registry, t.api.server.Reader(), t.api.server.Client()); err != nil {
		return err
	}
	var cancel context.CancelFunc
	t.ctx, cancel = context.WithCancel(context.WithoutCancel(ctx))
	t.pass(time.Second)
	t.spawn(func(context.Context) { t.listen() })
	t.onStop(func() error { cancel(); return nil })
	return nil
}

// draws is the lot. What it gives follows from the seed and from the revision at which a turn began: so a request that writes nothing
// changes no number after it, and a cluster that is started again gives no UID twice.
type draws struct {
	seed string
	randv2.ChaCha8
}

func (d *draws) from(revision int64) {
	d.Seed(sha256.Sum256(fmt.Appendf(nil, "%s\x00%d", d.seed, revision)))
}

// suffix is n characters for the end of a name.
func (d *draws) suffix(n int) string {
	b := make([]byte, n)
	_, _ = d.Read(b) // never fails
	for i := range b {
		b[i] &= 0x7f
	}
	return rand.SafeEncodeString(string(b))
}

func (d *draws) uid() types.UID {
	var id uuid.UUID
	_, _ = d.Read(id[:])      // never fails
	id[6] = id[6]&0x0f | 0x40 // version 4
	id[8] = id[8]&0x3f | 0x80 // the variant of RFC 9562
	return types.UID(id.String())
}

// secretDraws returns bytes that the seed does not reveal. It skips as many of the seed's, because published output and
// recordings depend on the names and UIDs that come after them.
type secretDraws struct{ skipped *draws }

func (s secretDraws) Read(b []byte) (int, error) {
	_, _ = s.skipped.Read(b) // never fails
	return cryptorand.Read(b)
}
