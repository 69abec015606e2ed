package optest

import (
	"maps"
	"slices"
	"time"

	"kuberow/api/traffic"
)

// relistTime is how long a run stands still for a client that has yet to replace an expired watch. Clients wait for a
// second or two.
const relistTime = 10 * time.Second

// watchSet follows the operator's watches. Its maps count them by resource.
type watchSet struct {
	open map[string]int
	ever bool // it has had one

	expiredAt time.Time
	// owed is the watches that were open at expiredAt, whether or not they expired, less those opened since.
	owed map[string]int
	had  map[string]int // at expiredAt
}

func newWatchSet() watchSet { return watchSet{open: map[string]int{}, owed: map[string]int{}} }

func (s *watchSet) opened(c *traffic.Request) {
	s.ever = true
	s.open[c.Resource]++
	s.owed[c.Resource]--
}

func (s *watchSet) closed(c *traffic.Request) { s.open[c.Resource]-- }

// lacks reports whether a resource has fewer open watches than it needs.
func (s *watchSet) lacks(need map[string]int) bool {
	for resource, n := range need {
		if s.open[resource] < n {
			return true
		}
	}
	return false
}

// expire notes that the watches that have missed an event are about to expire.
func (s *watchSet) expire(now time.Time) {
	s.expiredAt = now
	s.had = maps.Clone(s.open)
	s.owed = maps.Clone(s.open)
}

// notReopened lists the resources that have lost a watch since the expiry, of the number that they need.
func (s *watchSet) notReopened(need map[string]int) (resources []string) {
	for _, resource := range slices.Sorted(maps.Keys(s.had)) {
		if s.owed[resource] > 0 && s.open[resource] < min(s.had[resource], need[resource]) {
			resources = append(resources, resource)
		}
	}
	return resources
}

// relisting reports whether the operator can still be expected to replace a watch.
func (s *watchSet) relisting(now time.Time) bool {
	return now.Sub(s.expiredAt) < relistTime && len(s.notReopened(s.had)) > 0
}

// abandonedWatches describes the expired watches that the operator has not replaced. Only those count that it holds at
// the end of every clean run, because any other may have served its purpose.
func (r *run) abandonedWatches() (lines []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, resource := range r.watches.notReopened(r.lastingWatches) {
		if request := "watch " + resource; !r.ignored(request) {
			lines = append(lines, request+": expired with status 410, and was not opened again")
		}
	}
	return lines
}
