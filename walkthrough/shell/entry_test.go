package shell

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmihailenco/msgpack/v5"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"kuberow/sqlstore"
)

func TestEntry(t *testing.T) {
	must := func(data []byte, err error) []byte {
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	write := must(msgpack.Marshal(sqlstore.Command{Request: sqlstore.Request{User: "admin"}, Txn: &sqlstore.Txn{
		Compare: []sqlstore.Compare{{Key: "/a", Target: sqlstore.CompareMod, Result: sqlstore.Equal}},
		Then:    []sqlstore.Op{{Type: sqlstore.OpPut, Key: "/a", Value: []byte("{}\x1b")}},
	}}))
	join := must(msgpack.Marshal(sqlstore.Command{Member: &sqlstore.Member{ID: 2, Learner: true}}))
	s, out := openCSV(t, tempFile(t, ""), fmt.Sprintf(`CREATE TABLE raft_log (idx, term, type, op, data);
		INSERT INTO raft_log VALUES (1, 1, 'normal', 'elect', NULL), (2, 1, 'conf v2', 'member add', x'%x'),
			(3, 1, 'conf', '', x'ff'), (4, 1, 'normal', 'put', x'%x')`,
		must(proto.Marshal(&pb.ConfChangeV2{Context: join})), write))
	s.Format = ""
	for command, want := range map[string]string{
		".entry 1": "idx = 1 term = 1 type = normal op = elect",
		".entry 2": "op = member add Member.ID = 2 Member.Learner = true",
		".entry": "op = put Request.User = admin Txn.Compare[0].Key = /a Txn.Compare[0].Target = mod_revision " +
			"Txn.Compare[0].Result = equal Txn.Compare[0].Int = 0 " +
			`Txn.Then[0].Type = put Txn.Then[0].Key = /a Txn.Then[0].Value = {}\x1b`,
	} {
		out.Reset()
		err := s.Run(t.Context(), command)
		if got := strings.Join(strings.Fields(out.String()), " "); err != nil || !strings.HasSuffix(got, want) {
			t.Errorf("%s: got %q, %v; want %q", command, got, err, want)
		}
	}
	if err := s.Run(t.Context(), ".entry 3"); err == nil {
		t.Error("a damaged entry was decoded")
	}
}
