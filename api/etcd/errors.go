package etcd

import (
	"context"
	"errors"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"kuberow/sqlstore"
)

// byCode are etcd's words for what the store refuses. Clients compare codes and texts.
var byCode = map[sqlstore.Code]error{
	sqlstore.CodeCompacted: rpctypes.ErrGRPCCompacted,
	sqlstore.CodeFuture:    rpctypes.ErrGRPCFutureRev,
	sqlstore.CodeNotFound:  rpctypes.ErrGRPCLeaseNotFound, // of rows a client sees nothing but leases
	sqlstore.CodeExists:    rpctypes.ErrGRPCLeaseExist,
	sqlstore.CodeTooLarge:  rpctypes.ErrGRPCRequestTooLarge,
	sqlstore.CodeFull:      rpctypes.ErrGRPCNoSpace,
	sqlstore.CodeNoLeader:  rpctypes.ErrGRPCNoLeader,
	sqlstore.CodeTimeout:   rpctypes.ErrGRPCTimeout,
	sqlstore.CodeClosed:    rpctypes.ErrGRPCStopped,
	sqlstore.CodeCorrupt:   rpctypes.ErrGRPCCorrupt,
}

// answered turns an error into what a client gets.
func answered(err error) error {
	if err == nil {
		return nil
	}
	if st, ok := status.FromError(err); ok {
		if name, missing := strings.CutSuffix(st.Message(), " not implemented"); missing && st.Code() == codes.Unimplemented { // as generated code says it
			return status.Errorf(codes.Unimplemented, "etcdserver: kuberow does not support %s", strings.TrimPrefix(name, "method "))
		}
		return err
	}
	if known := byCode[sqlstore.CodeOf(err)]; known != nil {
		return known
	}
	switch {
	case errors.Is(err, context.Canceled):
		return rpctypes.ErrGRPCCanceled
	case errors.Is(err, context.DeadlineExceeded):
		return rpctypes.ErrGRPCDeadlineExceeded
	case sqlstore.CodeOf(err) == sqlstore.CodeBusy: // to be tried again; the text names the program that holds the file
		return status.Error(codes.Unavailable, "etcdserver: "+err.Error())
	}
	return status.Error(codes.Unknown, err.Error())
}
