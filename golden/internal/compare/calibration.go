package main

import (
	"bytes"
	"compress/flate"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"sync"
	"time"
)

// A shared machine's speed can change severalfold within minutes, which makes rounds incomparable. So a fixed task is
// timed around each trial, and a round is repeated if that time differs from the first.

const (
	maxDrift    = 1.2 // in either direction
	maxAttempts = 3
)

// calibrate returns the milliseconds that it takes to compress fixed data on every core.
func calibrate() float64 {
	var text bytes.Buffer
	for random := rand.New(rand.NewPCG(1, 1)); text.Len() < 1<<20; {
		fmt.Fprintln(&text, random.Uint32())
	}
	times := make([]time.Duration, 9)
	for i := range times {
		began := time.Now()
		var cores sync.WaitGroup
		for range runtime.NumCPU() {
			cores.Go(func() {
				w, _ := flate.NewWriter(io.Discard, flate.DefaultCompression) // the level is valid
				_, _ = w.Write(text.Bytes())
			})
		}
		cores.Wait()
		times[i] = time.Since(began)
	}
	return percentile(times, 50)
}

// A calibrator repeats rounds during which the machine's speed drifted.
type calibrator struct {
	measure   func() float64 // nil accepts every round
	reference float64
	drifted   bool // in the current attempt
	progress  io.Writer
}

// check compares the machine's speed with that at the first check.
func (c *calibrator) check() {
	if c.measure == nil {
		return
	}
	took := c.measure()
	if c.reference == 0 {
		c.reference = took
	}
	if ratio := took / c.reference; max(ratio, 1/ratio) > maxDrift {
		c.drifted = true
		fmt.Fprintf(c.progress, "the calibration took %.2f times as long as at first\n", ratio)
	}
}

// repeat runs a round until the speed is steady throughout, and reports whether it was. The round calls check after
// each trial.
func (c *calibrator) repeat(round func() error) (steady bool, err error) {
	for range maxAttempts {
		c.drifted = false
		c.check()
		if err := round(); err != nil || !c.drifted {
			return err == nil, err
		}
	}
	return false, nil
}
