package etcd

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/api/v3/version"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// maintenanceService is etcd's service Maintenance.
type maintenanceService struct {
	*Server
	etcdserverpb.UnimplementedMaintenanceServer
}

// Status implements etcdserverpb.MaintenanceServer. A kube-apiserver asks for the version to know what its etcd can do.
func (s *maintenanceService) Status(ctx context.Context, _ *etcdserverpb.StatusRequest) (*etcdserverpb.StatusResponse, error) {
	all, used, err := s.Store.Size(ctx)
	if err != nil {
		return nil, err
	}
	raft := s.Log.Status()
	answer := &etcdserverpb.StatusResponse{
		Header: s.header(s.Store.Revision()), Version: version.Version, StorageVersion: version.Cluster(version.Version) + ".0", DbSize: all, DbSizeInUse: used,
		Leader: raft.Leader, RaftIndex: raft.Commit, RaftTerm: raft.Term, RaftAppliedIndex: raft.Applied, DowngradeInfo: &etcdserverpb.DowngradeInfo{},
	}
	if raft.Leader == 0 {
		answer.Errors = append(answer.Errors, rpctypes.ErrNoLeader.Error())
	}
	return answer, nil
}

// Hash implements etcdserverpb.MaintenanceServer.
func (s *maintenanceService) Hash(ctx context.Context, _ *etcdserverpb.HashRequest) (*etcdserverpb.HashResponse, error) {
	hash, _, revision, err := s.Store.HashHistory(ctx, 0)
	return &etcdserverpb.HashResponse{Header: s.header(revision), Hash: hash}, err
}

// HashKV implements etcdserverpb.MaintenanceServer.
func (s *maintenanceService) HashKV(ctx context.Context, r *etcdserverpb.HashKVRequest) (*etcdserverpb.HashKVResponse, error) {
	hash, compact, revision, err := s.Store.HashHistory(ctx, r.Revision)
	return &etcdserverpb.HashKVResponse{Header: s.header(s.Store.Revision()), Hash: hash, CompactRevision: compact, HashRevision: revision}, err
}

// Alarm implements etcdserverpb.MaintenanceServer. None is ever raised: a full disk refuses the write that finds it full.
func (s *maintenanceService) Alarm(_ context.Context, r *etcdserverpb.AlarmRequest) (*etcdserverpb.AlarmResponse, error) {
	if r.Action == etcdserverpb.AlarmRequest_ACTIVATE {
		return nil, status.Error(codes.Unimplemented, "etcdserver: kuberow does not support activating alarms")
	}
	return &etcdserverpb.AlarmResponse{Header: s.header(s.Store.Revision())}, nil
}

// Defragment implements etcdserverpb.MaintenanceServer.
func (s *maintenanceService) Defragment(ctx context.Context, _ *etcdserverpb.DefragmentRequest) (*etcdserverpb.DefragmentResponse, error) {
	return &etcdserverpb.DefragmentResponse{Header: s.header(s.Store.Revision())}, s.Store.Shrink(ctx)
}

// MoveLeader implements etcdserverpb.MaintenanceServer.
func (s *maintenanceService) MoveLeader(ctx context.Context, r *etcdserverpb.MoveLeaderRequest) (*etcdserverpb.MoveLeaderResponse, error) {
	raft := s.Log.Status()
	switch {
	case raft.Leader != raft.Member:
		return nil, rpctypes.ErrGRPCNotLeader
	case r.TargetID != raft.Member:
		log, ok := s.Log.(replicatedLog)
		if !ok || !slices.Contains(raft.Voters, r.TargetID) {
			return nil, rpctypes.ErrGRPCBadLeaderTransferee
		}
		if err := log.TransferLeadership(ctx, r.TargetID); err != nil {
			return nil, err
		}
	}
	return &etcdserverpb.MoveLeaderResponse{Header: s.header(s.Store.Revision())}, nil
}

// snapshotPart is how much of a snapshot one message holds.
const snapshotPart = 64 << 10

// Snapshot implements etcdserverpb.MaintenanceServer. What it sends is a cluster.db, and after it the SHA-256 of it, as etcd does.
func (s *maintenanceService) Snapshot(_ *etcdserverpb.SnapshotRequest, stream etcdserverpb.Maintenance_SnapshotServer) error {
	dir, err := os.MkdirTemp("", "kuberow-snapshot-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "cluster.db")
	if err := s.Store.Backup(stream.Context(), path); err != nil {
		return err
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	sum, left := sha256.New(), info.Size()
	for {
		part := make([]byte, snapshotPart) // which belongs to the message from then on
		n, err := io.ReadFull(file, part)
		if n > 0 {
			sum.Write(part[:n])
			left -= int64(n)
			if err := stream.Send(&etcdserverpb.SnapshotResponse{RemainingBytes: uint64(left), Blob: part[:n], Version: version.Version}); err != nil {
				return err
			}
		}
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return stream.Send(&etcdserverpb.SnapshotResponse{Blob: sum.Sum(nil), Version: version.Version})
		}
		if err != nil {
			return err
		}
	}
}
