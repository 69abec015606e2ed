package etcd

import (
	"context"
	"errors"
	"io"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"kuberow/sqlstore"
)

// leaseService is etcd's service Lease.
type leaseService struct {
	*Server
	etcdserverpb.UnimplementedLeaseServer
}

// Bounds of a time to live in seconds: etcd's, whose clocks tell no less than an election, and the store's.
const (
	minTTL     = 2
	maxTTL     = 9_000_000_000
	longestTTL = 4_500_000_000
)

// LeaseGrant implements etcdserverpb.LeaseServer.
func (s *leaseService) LeaseGrant(ctx context.Context, r *etcdserverpb.LeaseGrantRequest) (*etcdserverpb.LeaseGrantResponse, error) {
	if r.TTL > maxTTL {
		return nil, rpctypes.ErrGRPCLeaseTTLTooLarge
	}
	res, err := s.propose(ctx, &sqlstore.Command{LeaseGrant: &sqlstore.LeaseGrant{
		ID: r.ID, TTL: min(max(r.TTL, minTTL), longestTTL), At: s.Clock().UnixNano()}}, "grant")
	if err != nil {
		return nil, err
	}
	return &etcdserverpb.LeaseGrantResponse{Header: s.header(res.Revision), ID: res.LeaseID, TTL: res.LeaseTTL}, nil
}

func (s *leaseService) propose(ctx context.Context, cmd *sqlstore.Command, verb string) (*sqlstore.Result, error) {
	cmd.Request = s.asked(ctx, verb)
	return s.Log.Propose(ctx, cmd)
}

// LeaseRevoke implements etcdserverpb.LeaseServer.
func (s *leaseService) LeaseRevoke(ctx context.Context, r *etcdserverpb.LeaseRevokeRequest) (*etcdserverpb.LeaseRevokeResponse, error) {
	res, err := s.propose(ctx, &sqlstore.Command{LeaseRevoke: &sqlstore.LeaseRevoke{ID: r.ID, At: s.Clock().UnixNano()}}, "revoke")
	if err != nil {
		return nil, err
	}
	return &etcdserverpb.LeaseRevokeResponse{Header: s.header(res.Revision)}, nil
}

// LeaseKeepAlive implements etcdserverpb.LeaseServer. The leader renews in memory; only when a lease is over, or another member
// leads, the log decides.
func (s *leaseService) LeaseKeepAlive(stream etcdserverpb.Lease_LeaseKeepAliveServer) error {
	for {
		r, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		answer := &etcdserverpb.LeaseKeepAliveResponse{Header: s.header(s.Store.Revision()), ID: r.ID} // of before the renewal: what ends later has a later revision
		if answer.TTL, err = s.renew(stream.Context(), r.ID); err != nil {
			return err
		}
		if err := stream.Send(answer); err != nil {
			return err
		}
	}
}

// renew gives the new time to live, 0 for a lease that is gone.
func (s *leaseService) renew(ctx context.Context, id int64) (int64, error) {
	// A lagging follower must not report a new lease as expired, and a deposed leader must not renew one.
	if err := s.settle(ctx); err != nil {
		return 0, err
	}
	at := s.Clock().UnixNano()
	if status := s.Log.Status(); status.Leader == status.Member {
		if ttl, ok, err := s.Store.RenewLease(ctx, id, at); ok || err != nil {
			return ttl, err
		}
	}
	if _, there, err := s.Store.Lease(ctx, id); err != nil || !there {
		return 0, err
	}
	res, err := s.propose(ctx, &sqlstore.Command{LeaseKeep: &sqlstore.LeaseKeep{ID: id, At: at}}, "keep")
	if sqlstore.CodeOf(err) == sqlstore.CodeNotFound {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	return res.LeaseTTL, nil
}

// LeaseTimeToLive implements etcdserverpb.LeaseServer.
func (s *leaseService) LeaseTimeToLive(ctx context.Context, r *etcdserverpb.LeaseTimeToLiveRequest) (*etcdserverpb.LeaseTimeToLiveResponse, error) {
	if err := s.settle(ctx); err != nil {
		return nil, err
	}
	answer := &etcdserverpb.LeaseTimeToLiveResponse{Header: s.header(s.Store.Revision()), ID: r.ID, TTL: -1}
	l, there, err := s.Store.Lease(ctx, r.ID)
	if err != nil || !there || l.ExpiresAt == 0 {
		return answer, err
	}
	remaining := max(0, time.Duration(l.ExpiresAt-s.Clock().UnixNano()))
	if log, ok := s.Log.(replicatedLog); ok {
		if remaining, err = log.LeaseRemaining(ctx, r.ID); err != nil || remaining < 0 {
			return answer, err
		}
	}
	answer.GrantedTTL, answer.TTL = l.TTL, int64(remaining/time.Second)
	if r.Keys {
		keys, err := s.Store.LeaseKeys(ctx, r.ID)
		if err != nil {
			return nil, err
		}
		for _, key := range keys {
			answer.Keys = append(answer.Keys, []byte(key))
		}
	}
	return answer, nil
}

// LeaseLeases implements etcdserverpb.LeaseServer.
func (s *leaseService) LeaseLeases(ctx context.Context, _ *etcdserverpb.LeaseLeasesRequest) (*etcdserverpb.LeaseLeasesResponse, error) {
	if err := s.settle(ctx); err != nil {
		return nil, err
	}
	answer := &etcdserverpb.LeaseLeasesResponse{Header: s.header(s.Store.Revision())}
	leases, err := s.Store.Leases(ctx)
	for _, l := range leases {
		answer.Leases = append(answer.Leases, &etcdserverpb.LeaseStatus{ID: l.ID})
	}
	return answer, err
}
