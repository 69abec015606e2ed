// Package localmembers prepares the members of `kuberow cluster up`: the directories 1, 2, 3 below one.
package localmembers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"k8s.io/client-go/tools/clientcmd"

	"kuberow/api/auth"
	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/freeport"
	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// founding is the file that says what the members of a new cluster are told: --initial-cluster. It is there until all of them have been, and no longer.
const founding = "founding"

var foundingFormat = regexp.MustCompile(`^1=https://[0-9.:]+(,[0-9]+=https://[0-9.:]+)*$`)

// Found gives the directories of the members below dir, which none of them need be running for. Where there is none it founds a cluster of count members,
// and where that was interrupted it goes on. A member's cluster.db is there when it knows the others, so that none can take itself for a cluster of its own.
func Found(ctx context.Context, dir string, count int) ([]string, error) {
	initial, err := os.ReadFile(filepath.Join(dir, founding))
	if errors.Is(err, fs.ErrNotExist) {
		if there, err := datadir.Members(dir); err != nil || len(there) > 0 {
			return there, err
		}
		initial, err = beginToFound(ctx, dir, count)
	}
	if err != nil {
		return nil, fmt.Errorf("create cluster: %w", err)
	}
	if !foundingFormat.Match(initial) {
		return nil, fmt.Errorf("%s was not written by kuberow; move it or choose another --data-dir",
			filepath.Join(dir, founding))
	}
	for _, member := range strings.Split(string(initial), ",") {
		name, _, _ := strings.Cut(member, "=")
		if err := foundMember(ctx, filepath.Join(dir, name), settings.Membership{Name: name, InitialCluster: string(initial)}); err != nil {
			return nil, fmt.Errorf("create cluster: %w", err)
		}
	}
	if err := os.Remove(filepath.Join(dir, founding)); err != nil {
		return nil, fmt.Errorf("create cluster: %w", err)
	}
	return datadir.Members(dir)
}

// beginToFound chooses the members' addresses and makes their keys.
func beginToFound(ctx context.Context, dir string, count int) (initial []byte, err error) {
	for i := range count {
		member := filepath.Join(dir, strconv.Itoa(i+1))
		if err := cmp.Or(datadir.CheckFinished(dir), datadir.CheckFinished(member)); err != nil {
			return nil, err
		}
		l, err := freeport.ForPeers.Listen(ctx, "127.0.0.1:0")
		if err != nil {
			return nil, fmt.Errorf("look for a free port: %w", err)
		}
		defer l.Close() // the next one is another
		initial = fmt.Appendf(initial, ",%d=https://%s", i+1, l.Addr())
	}
	initial = initial[1:]
	pki := func(member int) string { return filepath.Join(dir, strconv.Itoa(member), "pki") }
	keys, _ := datadir.ReadSharedKeys(pki(1)) // nil unless the user or an interrupted attempt left them
	for member := 2; member <= count; member++ {
		if err := datadir.CheckSharedKeys(pki(member), keys); err != nil {
			return nil, err
		}
	}
	if _, err := auth.OpenPKI(auth.PKIOptions{Dir: pki(1)}); err != nil {
		return nil, err
	}
	if keys, err = datadir.ReadSharedKeys(pki(1)); err != nil {
		return nil, err
	}
	for member := 2; member <= count; member++ {
		if err := datadir.WriteSharedKeys(pki(member), keys); err != nil {
			return nil, err
		}
	}
	for member := 1; member <= count; member++ {
		if err := datadir.Ignore(filepath.Dir(pki(member))); err != nil {
			return nil, err
		}
	}
	return initial, atomicfile.Write(filepath.Join(dir, founding), initial, atomicfile.Options{})
}

// foundMember makes the cluster.db of a founder, if it has none.
func foundMember(ctx context.Context, dir string, m settings.Membership) error {
	made := filepath.Join(dir, "cluster.db")
	if _, err := os.Stat(made); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	temporary, err := os.MkdirTemp(dir, founding+"-") // until it knows the others, no server must find it
	if err != nil {
		return err
	}
	defer os.RemoveAll(temporary)
	if err := server.CreateDatabase(ctx, m, dir, filepath.Join(temporary, "cluster.db")); err != nil {
		return err
	}
	return atomicfile.Rename(filepath.Join(temporary, "cluster.db"), made)
}

func closeListeners(members []settings.Membership) {
	for _, m := range members {
		m.PeerListener.Close()
	}
}

// Reopen opens the ports where the members of these directories, none of which runs, listen for each other. Where another program has taken
// one since, it is another port, and all members' files say so before the first of them runs.
func Reopen(ctx context.Context, dirs []string) (members []settings.Membership, err error) {
	defer func() {
		if err != nil {
			closeListeners(members)
		}
	}()
	moved := map[int64]string{}
	for _, dir := range dirs {
		var self struct {
			ID  int64
			URL string
		}
		db, err := datadir.OpenToRead(dir)
		if err != nil {
			return members, err
		}
		err = db.GetContext(ctx, &self, `SELECT member_id AS id, coalesce(peer_url, '') AS url FROM raft_state LEFT JOIN raft_member ON id = member_id`)
		db.Close()
		if err != nil {
			return members, fmt.Errorf("read the peer URL of %s: %w", dir, err)
		}
		at := cmp.Or(strings.TrimPrefix(self.URL, "https://"), "127.0.0.1:0") // one that was removed has no address, and says so when it starts
		l, err := freeport.ForPeers.Listen(ctx, at)
		if err != nil {
			if l, err = freeport.ForPeers.Listen(ctx, "127.0.0.1:0"); err != nil {
				return members, fmt.Errorf("look for a free port: %w", err)
			}
			moved[self.ID] = "https://" + l.Addr().String()
		}
		members = append(members, settings.Membership{PeerListener: l})
	}
	if len(moved) > 0 {
		err = moveMembers(ctx, dirs, moved)
	}
	return members, err
}

// moveMembers writes new addresses into the files of members. It opens all before it writes into any: one that runs refuses, and then
// it has its port itself.
func moveMembers(ctx context.Context, dirs []string, moved map[int64]string) error {
	var stores []*sqlstore.Store
	for _, dir := range dirs {
		store, err := sqlstore.Open(ctx, sqlstore.Options{Path: filepath.Join(dir, "cluster.db")})
		if err != nil {
			return err
		}
		defer store.Close()
		stores = append(stores, store)
	}
	for _, store := range stores {
		err := store.Write(ctx, func(db sqlstore.Execer) error {
			for id, url := range moved {
				if _, err := db.ExecContext(ctx, `UPDATE raft_member SET peer_url = ? WHERE id = ?`, url, id); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// LastPort is the port that the API server of a directory had, so that its clients find it again; 0 for any when it is taken, or never was.
// The port is reserved until ctx is done.
func LastPort(ctx context.Context, dir string) int {
	config, err := clientcmd.LoadFromFile(filepath.Join(dir, "kubeconfig"))
	if err != nil {
		return 0
	}
	if c := config.Clusters[server.KubeconfigCluster]; c != nil {
		if u, err := url.Parse(c.Server); err == nil {
			if l, err := net.Listen("tcp", u.Host); err == nil {
				port, _ := freeport.HandOver(ctx, l) // the server reports a port that is still open
				return port
			}
		}
	}
	return 0
}
