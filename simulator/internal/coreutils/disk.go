package coreutils

import (
	"cmp"
	"fmt"
	"math"
	"strconv"

	"kuberow/simulator/internal/vfs"
)

// diskUsage returns the bytes that a file would take on a disk with 4 KiB blocks.
func diskUsage(info vfs.Info) int64 {
	if info.IsLink() {
		return 0
	}
	return (info.Size() + 4095) &^ 4095
}

func humanSize(bytes int64) string {
	text := strconv.FormatInt(bytes, 10)
	value := float64(bytes)
	for _, unit := range "KMGT" {
		if value /= 1024; value >= 1 {
			text = fmt.Sprintf("%.1f%c", value, unit)
		}
	}
	return text
}

func (c *command) formatUsage(bytes int64) string {
	unit := choose[int64](c.Has("m"), 1<<20, 1<<10)
	return choose(c.Has("h"), humanSize(bytes), strconv.FormatInt((bytes+unit-1)/unit, 10))
}

func du(c *command) {
	maxDepth := c.numberFlag("d", choose(c.Has("s"), 0, math.MaxInt))
	below := map[int]int64{} // by depth: the usage of the files visited so far in the current directory
	for _, root := range c.operandsOr(".") {
		c.walk(root, nil, func(name string, info vfs.Info, depth int) {
			size := diskUsage(info) + below[depth+1]
			below[depth] = below[depth] + size
			below[depth+1] = 0
			reported := depth == 0 || info.IsDir() || c.Has("a")
			if reported && depth <= maxDepth {
				c.printf("%s\t%s\n", c.formatUsage(size), name)
			}
		})
	}
	if c.Has("c") {
		c.printf("%s\ttotal\n", c.formatUsage(below[0]))
	}
}

func df(c *command) {
	const format = "%-20s %9s %9s %9s %3v%% %s\n"
	c.printf(format, "Filesystem", choose(c.Has("h"), "Size", "1K-blocks"), "Used", "Available", "Use", "Mounted on")
	mounts := choose(len(c.args) == 0, c.FS().Mounts(), nil)
	for _, name := range c.args {
		if m, err := c.FS().MountOf(c.Path(name)); c.ok(err, bareName, name) {
			mounts = append(mounts, m)
		}
	}
	for _, m := range mounts {
		used := m.Volume.Size()
		size := max(m.Volume.Limit(), used, 1)
		c.printf(format, cmp.Or(m.Type, "/dev/simulated"),
			c.formatUsage(size), c.formatUsage(used), c.formatUsage(size-used), 100*used/size, m.Path)
	}
}

func mount(c *command) {
	c.atMost(0)
	c.print(c.MountTable("%s on %s type %s (%s)\n"))
}
