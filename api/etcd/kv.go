package etcd

import (
	"context"
	"slices"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"kuberow/sqlstore"
)

// kvService is etcd's service KV.
type kvService struct {
	*Server
	etcdserverpb.UnimplementedKVServer
}

// Range implements etcdserverpb.KVServer.
func (s *kvService) Range(ctx context.Context, r *etcdserverpb.RangeRequest) (*etcdserverpb.RangeResponse, error) {
	if err := checkRange(r); err != nil {
		return nil, err
	}
	if !r.Serializable {
		if err := s.settle(ctx); err != nil {
			return nil, err
		}
	}
	if answer, err := s.newest(ctx, r); answer != nil || err != nil {
		return answer, err
	}
	v := s.view(ctx, 0)
	if len(r.RangeEnd) == 0 { // view.get reads at a revision that is known
		v.revision = s.Store.Revision()
	}
	answer, err := v.answerRange(r)
	if err == nil {
		answer.Header = s.header(v.revision)
	}
	return answer, err
}

// RangeStream implements etcdserverpb.KVServer: the answer of Range in parts, all of one revision. Neither side ever holds the whole of it.
func (s *kvService) RangeStream(r *etcdserverpb.RangeRequest, stream etcdserverpb.KV_RangeStreamServer) error {
	if err := checkRange(r); err != nil {
		return err
	}
	if !plain(r) || filters(r) {
		return status.Error(codes.Unimplemented, "etcdserver: RangeStream does not support sorting or filters; use Range")
	}
	ctx := stream.Context()
	if !r.Serializable {
		if err := s.settle(ctx); err != nil {
			return err
		}
	}
	v := s.view(ctx, s.Store.Revision())
	if r.Revision <= 0 {
		r.Revision = v.revision
	}
	sent := int64(0)
	for left := r.Limit; ; {
		part := &etcdserverpb.RangeRequest{Key: r.Key, RangeEnd: r.RangeEnd, Revision: r.Revision, KeysOnly: r.KeysOnly, CountOnly: r.CountOnly, Limit: pageRows}
		if left > 0 {
			part.Limit = min(left, pageRows)
		}
		answer, err := v.answerRange(part)
		if err != nil {
			return err
		}
		sent += int64(len(answer.Kvs))
		left -= int64(len(answer.Kvs))
		last := !answer.More || r.Limit > 0 && left == 0
		if last {
			answer.Header, answer.Count = s.header(v.revision), answer.Count+sent-int64(len(answer.Kvs))
		} else {
			r.Key = append(slices.Clone(answer.Kvs[len(answer.Kvs)-1].Key), 0)
			answer.Header, answer.Count, answer.More = nil, 0, false
		}
		if err := stream.Send(&etcdserverpb.RangeStreamResponse{RangeResponse: answer}); err != nil || last {
			return err
		}
	}
}

// newest answers for one key as it is now, which is most often in memory; nil when that is not the question, or it does not live.
func (s *kvService) newest(ctx context.Context, r *etcdserverpb.RangeRequest) (*etcdserverpb.RangeResponse, error) {
	if len(r.RangeEnd) > 0 || r.Revision > 0 || r.CountOnly || filters(r) {
		return nil, nil
	}
	revision := s.Store.Revision()
	kv, live, err := s.Store.Get(ctx, string(r.Key), 0)
	if err != nil || !live {
		return nil, err
	}
	answer := &etcdserverpb.RangeResponse{Header: s.header(max(revision, kv.ModRevision)), Count: 1}
	answer.Kvs = append(answer.Kvs, s.values.answer(&kv, r.KeysOnly))
	return answer, nil
}

// Put implements etcdserverpb.KVServer.
func (s *kvService) Put(ctx context.Context, r *etcdserverpb.PutRequest) (*etcdserverpb.PutResponse, error) {
	if err := checkPut(r); err != nil {
		return nil, err
	}
	if err := s.checkSize(ctx, r); err != nil {
		return nil, err
	}
	if r.IgnoreValue || r.IgnoreLease { // then it reads first
		op := &etcdserverpb.RequestOp{Request: &etcdserverpb.RequestOp_RequestPut{RequestPut: r}}
		done, err := s.txn(ctx, &etcdserverpb.TxnRequest{Success: []*etcdserverpb.RequestOp{op}}, "put")
		if err != nil {
			return nil, err
		}
		answer := done.Responses[0].GetResponsePut()
		answer.Header = done.Header
		return answer, nil
	}
	op := s.values.op(string(r.Key), r.Value)
	op.Lease = r.Lease
	res, err := s.write(ctx, "put", op)
	if err != nil {
		return nil, err
	}
	answer := &etcdserverpb.PutResponse{Header: s.header(res.Revision)}
	if r.PrevKv && res.Prev[0].Version > 0 {
		answer.PrevKv = s.values.answer(&res.Prev[0], false)
	}
	return answer, nil
}

// write proposes an operation that relies on nothing.
func (s *Server) write(ctx context.Context, verb string, op sqlstore.Op) (*sqlstore.Result, error) {
	s.crowd.RLock()
	defer s.crowd.RUnlock()
	return s.Log.Propose(ctx, &sqlstore.Command{Request: s.asked(ctx, verb), Txn: &sqlstore.Txn{Then: []sqlstore.Op{op}}})
}

// DeleteRange implements etcdserverpb.KVServer.
func (s *kvService) DeleteRange(ctx context.Context, r *etcdserverpb.DeleteRangeRequest) (*etcdserverpb.DeleteRangeResponse, error) {
	if err := checkDelete(r); err != nil {
		return nil, err
	}
	op := &etcdserverpb.RequestOp{Request: &etcdserverpb.RequestOp_RequestDeleteRange{RequestDeleteRange: r}}
	done, err := s.txn(ctx, &etcdserverpb.TxnRequest{Success: []*etcdserverpb.RequestOp{op}}, "delete")
	if err != nil {
		return nil, err
	}
	answer := done.Responses[0].GetResponseDeleteRange()
	answer.Header = done.Header
	return answer, nil
}

// Txn implements etcdserverpb.KVServer.
func (s *kvService) Txn(ctx context.Context, r *etcdserverpb.TxnRequest) (*etcdserverpb.TxnResponse, error) {
	if err := checkTxn(r, s.MaxTxnOps); err != nil {
		return nil, err
	}
	for _, ops := range [][]*etcdserverpb.RequestOp{r.Success, r.Failure} {
		if _, err := checkWrites(ops); err != nil {
			return nil, err
		}
	}
	if err := s.checkSize(ctx, r); err != nil {
		return nil, err
	}
	return s.txn(ctx, r, "txn")
}

// checkSize refuses a write that is too large, or any when there is no room.
func (s *Server) checkSize(ctx context.Context, r proto.Message) error {
	if proto.Size(r) > s.MaxRequest {
		return rpctypes.ErrGRPCRequestTooLarge
	}
	if t, ok := r.(*etcdserverpb.TxnRequest); ok && !puts(t) { // deleting makes room
		return nil
	}
	return s.room(ctx)
}

// puts says whether a transaction may write a value.
func puts(t *etcdserverpb.TxnRequest) bool {
	return slices.ContainsFunc(slices.Concat(t.Success, t.Failure), func(op *etcdserverpb.RequestOp) bool {
		return op.GetRequestPut() != nil || op.GetRequestTxn() != nil && puts(op.GetRequestTxn())
	})
}

// Compact implements etcdserverpb.KVServer. Reads and watches below the revision are refused from now on, and nothing is deleted: the
// store has a retention of its own. Unlike in etcd, this applies only to the member that receives the request.
func (s *kvService) Compact(ctx context.Context, r *etcdserverpb.CompactionRequest) (*etcdserverpb.CompactionResponse, error) {
	if err := s.settle(ctx); err != nil { // otherwise a lagging follower reports a future revision
		return nil, err
	}
	if err := s.Store.CompactForClients(ctx, r.Revision); err != nil {
		return nil, err
	}
	return &etcdserverpb.CompactionResponse{Header: s.header(s.Store.Revision())}, nil
}
