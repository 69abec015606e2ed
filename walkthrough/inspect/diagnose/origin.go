package diagnose

// Finding the write that introduced a problem. The candidates are the writes to the rule's suspects. The search goes
// back in time, and runs the rule just before each of them:
//
//	     cleared                        failing
//	──a─────┼──────b───────────c───────────┼──────d───────▶ now
//	    it worked     no evidence      it failed
//
// That rules out a and d. A write is certain only if it is the one that remains.

import (
	"context"
	"fmt"
	"math"
	"slices"
)

// maxChecks bounds the search for one problem.
const maxChecks = 200

// An origin is the result of the search.
type origin struct {
	period
	write    *candidate // nil if none was found
	isProven bool
	rivals   []int64 // the revisions of the other candidates that remain
	whyNone  string
	movedTag string // see search.movedTag
	hasAlibi bool   // the history contradicts the rule's guess
}

// A period is the revisions in which a problem began.
type period struct {
	cleared int64 // the writes up to this revision did not introduce it; 0 if it was never seen to work
	worked  int64 // the newest revision at which the pods were seen to work
	signs   int64 // the oldest revision with an early or similar sighting
	failing int64 // the oldest revision at which it was seen

	horizon    int64 // if not 0, the search had to stop at this revision
	hasGap     bool  // a check found neither the problem nor proof of its absence
	isDoubtful bool  // the object had a similar problem before, or was deleted and created again
}

func (r *reader) originOf(ctx context.Context, p problem) (origin, error) {
	if p.Rule == staleTokenRule || p.Rule == staleAddressRule {
		return p.origin, nil
	}
	q, err := r.newInquiry(ctx, p)
	if err != nil || len(q.fields) == 0 {
		return origin{}, err
	}
	alike := [3]string{q.subject, p.Rule, p.Cause}
	o, isKnown := r.origins[alike]
	if isKnown {
		return o, nil
	}
	if err := r.addAlibi(ctx, q); err != nil {
		return o, fmt.Errorf("read the earlier runs of %s: %w", p.Object(), err)
	}
	if o, err = r.search(ctx, q); err != nil {
		return o, fmt.Errorf("check the past of %s: %w", p.Object(), err)
	}
	o.hasAlibi = q.hasAlibi
	r.origins[alike] = o
	return o, nil
}

func (r *reader) search(ctx context.Context, q *inquiry) (o origin, err error) {
	s := &search{inquiry: q, period: period{signs: math.MaxInt64, failing: math.MaxInt64}}
	if s.candidates, err = r.candidatesOf(ctx, q); err != nil {
		return o, err
	}
	if !slices.ContainsFunc(s.candidates, func(c *candidate) bool { return !c.IsLost }) {
		return s.conclude(), nil
	}
	if s.scope, err = r.scopeOf(ctx, q); err != nil {
		return o, err
	}
	if r.past == nil {
		if r.past, err = openPast(ctx, r); err != nil {
			return o, err
		}
	}
	s.past = r.past
	s.floor = s.clearedByAlibi()
	if err := s.goBack(ctx); err != nil {
		return o, err
	}
	s.cleared = max(s.cleared, s.floor)
	o = s.conclude()
	if o.isProven && q.stage() == nil {
		o.isProven, err = s.holdsAfter(ctx, o.write)
	}
	if err != nil {
		return o, err
	}
	return r.followTemplate(ctx, s, s.weighImage(o))
}
