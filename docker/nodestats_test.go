package docker

import (
	"testing"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/image"
)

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

func TestStatsKeepTheImageNameWhenItsTagMoves(t *testing.T) {
	r := engine(t)
	ctx := t.Context()
	p := pod(trapping("TERM", "exit"))
	tag := "kuberow.test/rebuilt:" + string(p.UID)
	noError(t, r.engine.ImageTag(ctx, testImage, tag))
	p.Spec.Containers[0].Image = tag
	start(t, r, p)
	noError(t, r.engine.ImageTag(ctx, pauseImage, tag))
	listed, err := r.containers(ctx, container.ListOptions{Filters: r.mine(p.UID, labelRole+"="+roleContainer)})
	noError(t, err)

	stats, err := r.containerStats(ctx, listed[0], false) // an engine without cgroups has only the names
	if stats.Image != tag {
		t.Errorf("got %q (%v), want %q", stats.Image, err, tag)
	}
	_, err = r.engine.ImageRemove(ctx, tag, image.RemoveOptions{})
	noError(t, err)
}
