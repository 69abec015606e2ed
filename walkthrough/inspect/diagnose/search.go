package diagnose

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/base/dbfile"
)

// A search holds what the checks of one problem share.
type search struct {
	*inquiry
	period
	past       *past
	scope      []string
	candidates []*candidate
	floor      int64 // see clearedByAlibi; the failure of an older pod was an earlier one

	workingPods []corev1.Pod // at the revision worked
}

// goBack narrows the period, from the newest write to the oldest above the floor.
func (s *search) goBack(ctx context.Context) error {
	var oldest int64
	err := s.past.source.tx.GetContext(ctx, &oldest, `SELECT max(`+dbfile.OldestRevision+`,
		(SELECT coalesce(min(create_revision), 0) FROM kv WHERE key = '/kuberow/import/completed')) FROM store`)
	if err != nil {
		return err
	}
	var writes []int64
	if s.stage() != nil {
		if writes, err = s.past.source.disturbances(ctx, s.inquiry); err != nil {
			return err
		}
	}
	for _, c := range s.candidates {
		writes = append(writes, c.Revision)
	}
	writes = slices.DeleteFunc(writes, func(write int64) bool { return write <= s.floor })
	slices.Sort(writes)
	slices.Reverse(writes)
	for i, write := range slices.Compact(writes) {
		revision := max(write-1, oldest)
		if isDone, err := s.check(ctx, revision); isDone || err != nil {
			return err
		}
		if write <= oldest || i == maxChecks {
			s.horizon = revision
			break
		}
	}
	return nil
}

// check looks at one revision, and reports whether the problem is known to have begun later.
func (s *search) check(ctx context.Context, revision int64) (isDone bool, err error) {
	existed, everExisted := s.existedAt(revision)
	if !everExisted {
		return true, nil
	}
	if !existed {
		s.isDoubtful = true
		return false, nil
	}
	sighting, err := s.lookAt(ctx, revision)
	switch {
	case err != nil:
	case s.stage() == nil:
		err = s.judgeState(ctx, revision, sighting)
	default:
		err = s.judgePods(ctx, revision, sighting)
	}
	return s.cleared > 0, err
}

// judgePods draws the conclusion for a problem of starting pods, whose symptoms take time.
func (s *search) judgePods(ctx context.Context, revision int64, found sighting) (err error) {
	switch {
	case found == seen:
		s.failing = revision
		s.signs = revision
	case found == early, found == similar && !s.isOfProgram():
		s.signs = revision
	case found == unseen:
		s.cleared, s.workingPods, err = s.past.lastGoodStart(ctx, s.inquiry)
		if s.cleared > 0 {
			s.worked = revision
		}
		if s.cleared == 0 || s.onlySeemedToWork() {
			s.cleared = 0
			s.worked = 0
			s.workingPods = nil
			s.hasGap = true
		}
	}
	return err
}

// onlySeemedToWork reports whether a program failed soon after it became ready, with no write in between. A busy node
// reports an exit late, so such a run does not show that the template was right. A rebuilt image explains it better.
func (s *search) onlySeemedToWork() bool {
	isBrief := func(pod corev1.Pod) bool { return !readyFor(&pod, time.Unix(s.past.now, 0), shortestLife) }
	return s.isOfProgram() && len(s.remaining()) == 0 && slices.ContainsFunc(s.workingPods, isBrief) &&
		s.movedTag() == ""
}

// judgeState draws the conclusion for a problem that follows from the objects as they are.
func (s *search) judgeState(ctx context.Context, revision int64, found sighting) error {
	if found < early {
		s.isDoubtful = s.isDoubtful || found == similar
		return s.clearUpTo(ctx, revision)
	}
	if s.hasGap { // this may be an earlier failure, which the next write repaired
		s.isDoubtful = true
		if next, err := s.lookAt(ctx, revision+1); err != nil || next < early {
			s.cleared = revision + 1
			return err
		}
	}
	s.failing = revision
	s.signs = revision
	return nil
}

func (s *search) existedAt(revision int64) (existed, everExisted bool) {
	for _, v := range s.past.source.versions[s.subject] {
		if v.Revision <= revision || v.IsLost {
			existed = v.Change != "deleted"
			everExisted = true
		}
	}
	return existed, everExisted
}

func (s *search) lookAt(ctx context.Context, revision int64) (sighting, error) {
	if err := s.past.moveTo(ctx, revision, s.scope); err != nil {
		return unseen, err
	}
	return s.past.look(ctx, s.inquiry, s.floor)
}

// clearUpTo trusts the absence of a problem if the pods were calm, or if the very next write makes it appear.
func (s *search) clearUpTo(ctx context.Context, revision int64) error {
	isTrusted, err := s.past.isCalm(ctx)
	if err == nil && !isTrusted {
		var next sighting
		next, err = s.lookAt(ctx, revision+1)
		isTrusted = next >= early
	}
	if isTrusted {
		s.cleared = revision
	} else {
		s.hasGap = true
	}
	return err
}

// holdsAfter reports whether the problem exists right after a write, or once the controllers have reacted to it and
// before any client has written again.
func (s *search) holdsAfter(ctx context.Context, c *candidate) (bool, error) {
	sighting, err := s.lookAt(ctx, c.Revision)
	if err != nil || sighting >= early {
		return true, err
	}
	var settled int64
	err = s.past.source.tx.GetContext(ctx, &settled, `SELECT coalesce(max(revision), ?2) FROM request
		WHERE origin = ?1 AND revision >= ?2 AND revision < coalesce((SELECT min(revision) FROM request
			WHERE revision > ?2 AND origin <> ?1 AND step = 0 AND (user NOT GLOB 'system:*' OR user = 'system:admin')
				AND key NOT GLOB '/registry/leases/*'), 1e18)`, c.Command, c.Revision)
	if err != nil {
		return false, err
	}
	sighting, err = s.lookAt(ctx, settled)
	return sighting >= early, err
}
