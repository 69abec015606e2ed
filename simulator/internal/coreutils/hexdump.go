package coreutils

import (
	"bytes"
	"encoding/hex"
	"io"
	"math"
)

// hexdump implements the canonical format, in which * stands for repeated lines.
func hexdump(c *command) {
	const width = 16
	if !c.Has("C") {
		c.unsupported("without -C")
	}
	var line, previous []byte
	offset := 0
	limit := c.numberFlag("n", math.MaxInt)
	starred := false
	flush := func() {
		repeated := bytes.Equal(line, previous) && !c.Has("v")
		if !repeated {
			c.printf("%08x%s", offset, hex.Dump(line)[8:])
		} else if !starred {
			c.println("*")
		}
		offset, starred, previous, line = offset+len(line), repeated, line, previous[:0]
	}
	c.eachInput(bareName, func(_ string, r io.Reader) {
		for data := range c.chunks(io.LimitReader(r, int64(limit-offset-len(line)))) {
			for _, b := range data {
				if line = append(line, b); len(line) == width {
					flush()
				}
			}
		}
	})
	if len(line) > 0 {
		flush()
	}
	if offset > 0 {
		c.printf("%08x\n", offset)
	}
}
