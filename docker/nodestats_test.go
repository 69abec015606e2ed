package docker

import "testing"

func TestNodeCPUTimeNeverFalls(t *testing.T) {
	var c cpuCounter
	for i, step := range []struct {
		running map[string]uint64
		want    uint64
	}{
		{map[string]uint64{"a": 10, "b": 5}, 15},
		{map[string]uint64{"a": 12, "b": 0}, 17}, // b could not be read
		{map[string]uint64{"a": 12, "b": 7}, 19},
		{map[string]uint64{"a": 13, "c": 1}, 21}, // b has exited
		{map[string]uint64{}, 21},
	} {
		if got := c.update(step.running); got != step.want {
			t.Errorf("step %d: got %d, want %d", i, got, step.want)
		}
	}
}
