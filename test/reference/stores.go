package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// A store is an etcd of one member or several. Both wait for the disk.
type store struct {
	pids    []string
	clients []*clientv3.Client // one of each member, the leader's first
}

// ownStore starts kuberow's: one member as kuberow etcd; several with all that a cluster has, as the store alone has no others.
func (p *plane) ownStore(port, members int) (*store, error) {
	kuberow, dir := filepath.Join(p.bin, "kuberow"), filepath.Join(p.dir, "own")
	if members == 1 {
		if err := p.start("own", kuberow, "etcd", "--data-dir", dir, "--listen-client-urls", local(port)); err != nil {
			return nil, err
		}
		return p.connect(port, 1)
	}
	if err := p.start("own", kuberow, "cluster", "up", strconv.Itoa(members), "--data-dir", dir); err != nil {
		return nil, err
	}
	for i := range members {
		if _, err := addressIn(filepath.Join(dir, strconv.Itoa(i+1), "kubeconfig")); err != nil {
			said, _ := os.ReadFile(filepath.Join(p.dir, "own.log")) // which goes with the directory
			return nil, fmt.Errorf("%w; kuberow cluster up printed:\n%s", err, said)
		}
	}
	p.stop()
	for i := range members { // again, with a door for etcd's clients
		name := strconv.Itoa(i + 1)
		if err := p.start("own"+name, kuberow, "serve", "--data-dir", filepath.Join(dir, name), "--secure-port", "0", "--page-port", "-1",
			"--container-runtime", "simulated", "--controllers=-*", "--listen-client-urls", local(port+i)); err != nil {
			return nil, err
		}
	}
	return p.connect(port, members)
}

// etcdStore starts the genuine one.
func (p *plane) etcdStore(port, members int) (*store, error) {
	var cluster []string
	for i := range members {
		cluster = append(cluster, fmt.Sprintf("etcd%d=%s", i, local(port+members+i)))
	}
	for i := range members {
		name, client, peer := fmt.Sprintf("etcd%d", i), local(port+i), local(port+members+i)
		if err := p.start(name, filepath.Join(p.bin, "etcd"), "--name", name, "--data-dir", filepath.Join(p.dir, name),
			"--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
			"--initial-cluster", strings.Join(cluster, ",")); err != nil {
			return nil, err
		}
	}
	return p.connect(port, members)
}

func local(port int) string { return fmt.Sprintf("http://127.0.0.1:%d", port) }

// connect waits for members at successive ports, whose processes were the last to be started, and fills their store.
func (p *plane) connect(port, members int) (*store, error) {
	s := &store{}
	for _, process := range p.processes[max(0, len(p.processes)-members):] {
		s.pids = append(s.pids, strconv.Itoa(process.Process.Pid))
	}
	ctx, cancel := context.WithTimeout(context.Background(), startPatience)
	defer cancel()
	for i := range members {
		c, err := clientv3.New(clientv3.Config{Endpoints: []string{local(port + i)}})
		if err != nil {
			return nil, err
		}
		status, err := c.Status(ctx, local(port+i))
		for ; err != nil || status.Leader == 0; status, err = c.Status(ctx, local(port+i)) {
			if ctx.Err() != nil {
				return nil, fmt.Errorf("wait for %s: %w", local(port+i), errors.Join(ctx.Err(), err))
			}
			time.Sleep(50 * time.Millisecond)
		}
		if status.Leader == status.Header.MemberId {
			s.clients = slices.Insert(s.clients, 0, c)
		} else {
			s.clients = append(s.clients, c)
		}
	}
	for n := int64(0); n < keyCount; {
		var puts []clientv3.Op
		for range 100 {
			puts, n = append(puts, clientv3.OpPut(key(n), value)), n+1
		}
		if _, err := s.clients[0].Txn(ctx).Then(puts...).Commit(); err != nil {
			return nil, fmt.Errorf("fill the store: %w", err)
		}
	}
	return s, nil
}

// used is the processor time of all members so far, which Linux tells in hundredths of a second.
func (s *store) used() (sum time.Duration) {
	for _, pid := range s.pids {
		text, err := os.ReadFile(filepath.Join("/proc", pid, "stat"))
		if err != nil {
			continue // another system: nothing is said of it
		}
		fields := strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:]))
		for _, field := range fields[11:13] { // utime and stime of proc(5)
			ticks, _ := strconv.Atoi(field)
			sum += time.Duration(ticks) * 10 * time.Millisecond
		}
	}
	return sum
}
