package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// keyCount is how many keys there are to read and to write.
const keyCount = 10_000

// loads are what is measured: what clients do at once, again and again.
var loads = []struct {
	name    string
	clients int
	do      func(ctx context.Context, c *clientv3.Client, n int64) error
}{
	{"put", 1, put},
	{"put", 100, put},
	{"get", 1, get},
	{"get", 100, get},
	{"range of 500", 1, list(500)},
	{"range of 10000", 1, list(keyCount)},
}

var value = strings.Repeat("x", 256)

func key(n int64) string { return fmt.Sprintf("/load/%04d", n%keyCount) }

func put(ctx context.Context, c *clientv3.Client, n int64) error {
	_, err := c.Put(ctx, key(n), value)
	return err
}

func get(ctx context.Context, c *clientv3.Client, n int64) error {
	_, err := c.Get(ctx, key(n))
	return err
}

func list(count int64) func(context.Context, *clientv3.Client, int64) error {
	return func(ctx context.Context, c *clientv3.Client, _ int64) error {
		page, err := c.Get(ctx, "/load/", clientv3.WithPrefix(), clientv3.WithLimit(count))
		if err == nil && int64(len(page.Kvs)) != count {
			err = fmt.Errorf("a range has %d keys instead of %d", len(page.Kvs), count)
		}
		return err
	}
}

// load measures kuberow beside etcd, with one member and with three. They take turns, so that what else the machine does is fair to both.
func load(args []string) error {
	flags := flag.NewFlagSet("load", flag.ExitOnError)
	bin := flags.String("bin", "bin", "directory with etcd and kuberow")
	port := flags.Int("port", 17500, "first of twenty ports")
	turn := flags.Duration("turn", time.Second, "duration of one round")
	turns := flags.Int("turns", 4, "rounds per server and workload")
	flags.Parse(args)
	fmt.Println("members  load            clients   kuberow/s      etcd/s  ratio   CPU for each, in µs, of all members: kuberow, etcd")
	for _, members := range []int{1, 3} {
		if err := takeTurns(*bin, *port, members, *turn, *turns); err != nil {
			return fmt.Errorf("%d members: %w", members, err)
		}
	}
	return nil
}

func takeTurns(bin string, port, members int, turn time.Duration, turns int) error {
	p, err := newPlane()
	if err != nil {
		return err
	}
	defer p.remove()
	p.bin = bin
	own, err := p.ownStore(port, members)
	if err != nil {
		return err
	}
	etcd, err := p.etcdStore(port+10, members)
	if err != nil {
		return err
	}
	for _, l := range loads {
		var sums [2]work
		for range turns {
			for i, s := range []*store{own, etcd} {
				if err := s.run(&sums[i], l.clients, turn, l.do); err != nil {
					return fmt.Errorf("%s: %w", l.name, err)
				}
			}
		}
		a, b := &sums[0], &sums[1]
		fmt.Printf("%7d  %-14s  %7d  %10.0f  %10.0f  %5.2f  %7d %7d\n", members, l.name, l.clients, a.rate(), b.rate(), a.rate()/b.rate(),
			a.cpu.Microseconds()/a.done.Load(), b.cpu.Microseconds()/b.done.Load())
	}
	return nil
}

// work is what was done, and what it took.
type work struct {
	done      atomic.Int64
	wall, cpu time.Duration
}

func (w *work) rate() float64 { return float64(w.done.Load()) / w.wall.Seconds() }

// run has clients at all members do a thing for some time. One alone is at the leader.
func (s *store) run(w *work, clients int, turn time.Duration, do func(context.Context, *clientv3.Client, int64) error) error {
	before, begun := s.used(), time.Now()
	errs := make([]error, clients)
	var all sync.WaitGroup
	for i := range clients {
		all.Go(func() {
			for errs[i] == nil && time.Since(begun) < turn {
				errs[i] = do(context.Background(), s.clients[i%len(s.clients)], w.done.Add(1))
			}
		})
	}
	all.Wait()
	w.wall += time.Since(begun)
	w.cpu += s.used() - before
	return errors.Join(errs...)
}
