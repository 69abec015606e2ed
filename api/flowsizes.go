package api

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/storage"
	flowrequest "k8s.io/apiserver/pkg/util/flowcontrol/request"

	"kuberow/sqlstore"
)

// How much there is to list: a list of many bytes takes many seats. Upstream counts all objects once a minute; here
// those are counted that somebody lists, beside his request, which does not wait: classification must be quick. As
// upstream's in its first minute, a list takes one seat until it is known.

// sizeAge is how old a size may be before the next list has it taken again.
const sizeAge = time.Minute

type flowSizes struct {
	s  *Server
	mu sync.Mutex
	// guarded by mu; has an entry for resources that are or were served, not for each name that a client makes up
	known map[schema.GroupResource]*flowSize
}

type flowSize struct {
	storage.Stats
	counted bool
	at      time.Time // when it was asked for last
}

func newFlowSizes(s *Server) *flowSizes {
	return &flowSizes{s: s, known: map[schema.GroupResource]*flowSize{}}
}

// get tells how many objects of a resource there are, and how large they are.
func (f *flowSizes) get(resource string) (storage.Stats, error) {
	gr := schema.ParseGroupResource(resource)
	res := f.s.Registry.Get(gr)
	if res == nil {
		return storage.Stats{}, flowrequest.ObjectCountNotFoundErr
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	size := f.known[gr]
	if size == nil {
		size = &flowSize{}
		f.known[gr] = size
	}
	if time.Since(size.at) > sizeAge {
		size.at = time.Now()
		f.s.running.Add(1)
		go func() {
			defer f.s.running.Add(-1)
			f.take(size, res.Range(""))
		}()
	}
	if !size.counted {
		return storage.Stats{}, flowrequest.ObjectCountNotFoundErr
	}
	return size.Stats, nil
}

func (f *flowSizes) take(size *flowSize, prefix string) {
	n, bytes, err := f.s.Store.Weigh(f.s.stopping, prefix, sqlstore.PrefixEnd(prefix))
	if err != nil {
		f.s.Logger.Debug("failed to estimate the list size", "prefix", prefix, "error", err)
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	size.Stats, size.counted = storage.Stats{ObjectCount: n, EstimatedAverageObjectSizeBytes: bytes}, true
}
