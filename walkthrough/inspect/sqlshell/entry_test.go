package sqlshell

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
		CREATE TABLE request AS SELECT 4 AS id, 2 AS revision;
		CREATE TABLE raft_state AS SELECT 4 AS applied_index;
		CREATE TABLE store AS SELECT 0 AS compact_revision;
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
	for _, c := range []struct{ change, outcome string }{
		{"UPDATE request SET id = 2", "no key changed"},
		{"UPDATE store SET compact_revision = 2", "no key changed"},
		{"UPDATE store SET compact_revision = 4", "unknown"},
		{"UPDATE raft_state SET applied_index = 3", "not applied"},
	} {
		out.Reset()
		must(nil, s.Run(t.Context(), c.change))
		must(nil, s.Run(t.Context(), ".entry 4"))
		if !strings.Contains(out.String(), "outcome = "+c.outcome) {
			t.Errorf("after %s, want the outcome %q:\n%s", c.change, c.outcome, out)
		}
	}
	if err := s.Run(t.Context(), ".entry 3"); err == nil {
		t.Error("a damaged entry was decoded")
	}
}
