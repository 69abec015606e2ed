package optest

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestCleanRunsDecideThePlacement(t *testing.T) {
	failure := func(log string) *result {
		res := &result{problem: "the operator does not keep running", setup: true, home: t.TempDir()}
		if err := os.WriteFile(filepath.Join(res.home, "operator.log"), []byte(log), 0o600); err != nil {
			t.Fatal(err)
		}
		return res
	}
	type operator struct{ elects, fixedPort, callsMock, calledByScript, broken bool }
	try := func(o operator, p placement) (*result, error) {
		switch {
		case o.elects && p == onHost:
			return failure("unable to find leader election namespace: not running in-cluster"), nil
		case o.fixedPort && p != inPod:
			return nil, errPortInUse
		case o.callsMock && p == inPod:
			return nil, errReachedOut
		case o.broken || o.calledByScript && p == inPod:
			return failure("panic"), nil
		}
		return &result{}, nil
	}
	for o, want := range map[operator][]placement{
		{}:                                      {onHost},
		{callsMock: true}:                       {onHost},
		{broken: true}:                          {onHost},
		{elects: true}:                          {onHost, inPod},
		{elects: true, broken: true}:            {onHost, inPod},
		{fixedPort: true}:                       {onHost, inPod},
		{fixedPort: true, callsMock: true}:      {onHost, inPod, onHost},
		{fixedPort: true, calledByScript: true}: {onHost, inPod, onHost},
		{elects: true, fixedPort: true, callsMock: true}: {onHost, inPod, hostNetwork},
	} {
		var n needs
		var got []placement
		for len(got) == 0 || got[len(got)-1] != n.placement() {
			p := n.placement()
			got = append(got, p)
			res, err := try(o, p)
			n.learn(p, res, err)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%+v: got %v, want %v", o, got, want)
		}
	}
}
