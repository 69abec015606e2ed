package main

// etcd sends random requests to a genuine etcd and to kuberow's, each short sequence of them to both, and compares the answers. Requests are made from the
// descriptors of etcd's protocol: whatever one can hold, some hold. Keys, leases and revisions are few, so that they meet.

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
)

// What requests are made of; what stands here twice comes more often.
var (
	methods = strings.Fields("KV.Put KV.Put KV.Put KV.Put KV.Put KV.Range KV.Range KV.Range KV.DeleteRange KV.Txn KV.Txn KV.Txn KV.Compact " +
		"Lease.LeaseGrant Lease.LeaseGrant Lease.LeaseRevoke Lease.LeaseKeepAlive Lease.LeaseTimeToLive")
	bytesOf = map[protoreflect.Name][]string{
		"key":       {"a", "a", "b", "b", "ab", "a\x00", "\x00", "\xff", "/registry/configmaps/d/a"},
		"range_end": {"\x00", "\x00", "b", "c", "a\x00", "a", "\xff\xff", "\x01"},
		"value":     {"", "1", "2", "{}", "\x00\xff", "k8s\x00"},
	}
)

type call struct {
	method  protoreflect.MethodDescriptor
	request proto.Message
}

func (c call) String() string {
	return fmt.Sprintf("\n%s %s", c.method.Name(), protojson.Format(c.request))
}

func randomCall(r *rand.Rand) call {
	found, _ := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName("etcdserverpb." + methods[r.IntN(len(methods))]))
	c := call{method: found.(protoreflect.MethodDescriptor)}
	c.request = messageOf(c.method.Input())
	fill(r, c.request.ProtoReflect(), 0)
	return c
}

func messageOf(d protoreflect.MessageDescriptor) proto.Message {
	t, _ := protoregistry.GlobalTypes.FindMessageByName(d.FullName())
	return t.New().Interface()
}

func fill(r *rand.Rand, m protoreflect.Message, depth int) {
	for i := range m.Descriptor().Fields().Len() {
		f := m.Descriptor().Fields().Get(i)
		if one := f.ContainingOneof(); one != nil {
			if one.Fields().Get(0) != f {
				continue
			}
			f = one.Fields().Get(r.IntN(one.Fields().Len()))
		}
		switch {
		case f.IsList():
			for list := m.Mutable(f).List(); depth < 4 && r.IntN(5) < 2; {
				fill(r, list.AppendMutable().Message(), depth+1)
			}
		case f.Message() != nil:
			fill(r, m.Mutable(f).Message(), depth+1)
		case f.Name() == "key" || f.Name() == "ID" || f.Name() == "TTL" || r.IntN(3) == 0:
			m.Set(f, scalar(r, f))
		}
	}
	switch q := m.Interface().(type) { // where etcd does what it does not say
	case *etcdserverpb.RangeRequest:
		if q.SortOrder == etcdserverpb.RangeRequest_NONE { // it sorts what the limit has left
			q.SortTarget = etcdserverpb.RangeRequest_KEY
		}
	case *etcdserverpb.DeleteRangeRequest:
		if depth > 0 && string(q.RangeEnd) == "\x00" { // it may crash when the transaction also puts such a key
			q.RangeEnd = []byte("\xff\xff")
		}
	}
}

func scalar(r *rand.Rand, f protoreflect.FieldDescriptor) protoreflect.Value {
	switch some := bytesOf[f.Name()]; {
	case f.Kind() == protoreflect.BoolKind:
		return protoreflect.ValueOfBool(true)
	case f.Kind() == protoreflect.EnumKind:
		return protoreflect.ValueOfEnum(protoreflect.EnumNumber(r.IntN(f.Enum().Values().Len()*10+1) / 10)) // seldom one that is not there
	case f.Kind() == protoreflect.BytesKind:
		return protoreflect.ValueOfBytes([]byte(some[r.IntN(len(some))]))
	case f.Name() == "TTL":
		return protoreflect.ValueOfInt64([]int64{100, 1000, 9_000_000_001}[r.IntN(3)])
	case strings.HasSuffix(string(f.Name()), "revision"):
		return protoreflect.ValueOfInt64(r.Int64N(12) - 1) // from where the sequence begins
	}
	return protoreflect.ValueOfInt64(1 + r.Int64N(2))
}

// later moves the revisions of a request.
func later(m protoreflect.Message, by int64) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.IsList():
			for i := range v.List().Len() {
				later(v.List().Get(i).Message(), by)
			}
		case f.Message() != nil:
			later(v.Message(), by)
		case strings.HasSuffix(string(f.Name()), "revision") && v.Int() > 0:
			m.Set(f, protoreflect.ValueOfInt64(v.Int()+by))
		}
		return true
	})
}

// own is what may differ: names, seconds that a lease has lost, its keys in any order, and the lease of a key, which etcd leaves out with the value.
var own = regexp.MustCompile(`"(cluster_id|member_id|raft_term)":"\d+",?|, ?"lease":"\d+"|"TTL":"(99|100|99\d|1000)"|"keys":\[[^]]*\]| `)

func plain(m proto.Message) string {
	text, _ := protojson.MarshalOptions{UseProtoNames: true}.Marshal(m)
	return own.ReplaceAllString(string(text), "")
}

// ask sends the request and gives the answer as text.
func (c call) ask(ctx context.Context, server *clientv3.Client, revision int64) string {
	request, answer := proto.Clone(c.request), messageOf(c.method.Output())
	later(request.ProtoReflect(), revision)
	stream, err := server.ActiveConnection().NewStream(ctx, &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}, fmt.Sprintf("/%s/%s", c.method.Parent().FullName(), c.method.Name()))
	if err == nil {
		err = errors.Join(stream.SendMsg(request), stream.CloseSend(), stream.RecvMsg(answer))
	}
	return fmt.Sprint(plain(answer), err)
}

// sameAnswers has two empty servers at one revision, and leaves them so. It gives the first difference of what they answer or a watch tells; "" for none.
func sameAnswers(servers [2]*clientv3.Client, calls []call) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	now, err := servers[0].Get(ctx, "a")
	if err != nil {
		return "", err
	}
	begin := now.Header.Revision
	var said, told [2]string
	for _, c := range calls {
		said = [2]string{c.ask(ctx, servers[0], begin), c.ask(ctx, servers[1], begin)}
		if said[0] != said[1] {
			break
		}
	}
	end := begin + int64(len(calls)) + 4 // no call makes more than one revision
	for i, server := range servers {
		for id := range clientv3.LeaseID(2) {
			_, _ = server.Revoke(ctx, id+1)
		}
		for revision := begin; revision < end-1; {
			put, err := server.Put(ctx, "~", "")
			if err != nil {
				return "", err
			}
			revision = put.Header.Revision
		}
		if _, err := server.Delete(ctx, "", clientv3.WithPrefix()); err != nil {
			return "", err
		}
		for a := range server.Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(begin+1), clientv3.WithPrevKV()) {
			for _, e := range a.Events {
				told[i] += plain((*mvccpb.Event)(e)) + "\n"
			}
			if a.Canceled || a.Events[len(a.Events)-1].Kv.ModRevision == end {
				told[i] += fmt.Sprint(a.Err())
				break
			}
		}
	}
	switch {
	case strings.Contains(said[1], "duplicate key"): // etcd overlooks some
		return "", nil
	case said[0] != said[1]:
		return "etcd: " + said[0] + "\nkuberow: " + said[1], nil
	case told[0] != told[1]:
		return "a watch of etcd:\n" + told[0] + "\nof kuberow:\n" + told[1], nil
	}
	return "", nil
}

func etcd(args []string) (differences int, err error) {
	flags := flag.NewFlagSet("etcd", flag.ExitOnError)
	bin := flags.String("bin", "bin", "directory with etcd and kuberow")
	port := flags.Int("port", 17600, "first of three ports")
	seed := flags.Uint64("seed", uint64(time.Now().UnixNano()), "random seed")
	count := flags.Int("count", 300, "number of sequences")
	flags.Parse(args)
	plane, err := newPlane()
	if err != nil {
		return 0, err
	}
	defer plane.remove()
	urls, peer := []string{local(*port), local(*port + 1)}, local(*port+2)
	var servers [2]*clientv3.Client
	for i, command := range [][]string{
		{"etcd", "--advertise-client-urls", urls[0], "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", "default=" + peer},
		{"kuberow", "etcd"},
	} {
		command = append(command, "--data-dir", filepath.Join(plane.dir, command[0]), "--unsafe-no-fsync", "--listen-client-urls", urls[i])
		if err = plane.start(command[0], filepath.Join(*bin, command[0]), command[1:]...); err == nil {
			servers[i], err = clientv3.New(clientv3.Config{Endpoints: urls[i : i+1], DialTimeout: startPatience, Logger: zap.NewNop()})
		}
		if err != nil {
			return 0, err
		}
		_, _ = servers[i].Get(context.Background(), "a")   // which waits for it
		_, _ = servers[i].Compact(context.Background(), 1) // before that etcd takes a 0
	}
	fmt.Println("seed", *seed)
	r := rand.New(rand.NewPCG(*seed, 0))
	for range *count {
		var calls []call
		for range 5 + r.IntN(25) {
			calls = append(calls, randomCall(r))
		}
		difference, err := sameAnswers(servers, calls)
		for i := len(calls) - 1; difference != "" && i >= 0; i-- { // without what it does not need
			fewer := slices.Delete(slices.Clone(calls), i, i+1)
			if d, _ := sameAnswers(servers, fewer); d != "" {
				calls, difference = fewer, d
			}
		}
		if err != nil {
			return differences, fmt.Errorf("after %v: %w", calls, err)
		}
		if difference != "" {
			differences++
			fmt.Println(calls, "\n"+difference)
		}
	}
	return differences, nil
}
