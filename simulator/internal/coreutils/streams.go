package coreutils

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"errors"
	"fmt"
	"hash"
	"io"
	"math"
	"slices"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

func cat(c *command) {
	if !c.Has("n") {
		c.eachInput(cantOpen, func(_ string, r io.Reader) { c.copy(r) })
		return
	}
	number := 0
	c.eachLine(func(line string) {
		number++
		c.printf("%6d\t%s\n", number, line)
	})
}

func tee(c *command) {
	outputs := []io.Writer{c.out}
	for _, name := range c.args {
		if name == "-" {
			outputs = append(outputs, c.out)
		} else if file, err := c.Open(name, choose(c.Has("a"), vfs.Extend, vfs.Overwrite)); c.ok(err, bareName, name) {
			defer file.Close()
			outputs = append(outputs, file)
		}
	}
	c.out = io.MultiWriter(outputs...)
	c.copy(c.Stdin())
}

func base64Program(c *command) {
	c.atMost(1)
	c.eachInput(bareName, func(_ string, r io.Reader) {
		if c.Has("d") {
			c.decodeBase64(r)
			return
		}
		width := c.numberFlag("w", 76)
		pending := &kernel.Buffer{Process: c.Process}
		encoder := base64.NewEncoder(base64.StdEncoding, choose[io.Writer](width == 0, c, pending))
		flush := func(least int) {
			for width > 0 && len(pending.Data) >= least {
				n := min(width, len(pending.Data))
				c.println(string(pending.Data[:n]))
				c.Alloc(-n)
				pending.Data = pending.Data[n:]
			}
		}
		for data := range c.chunks(r) {
			_, _ = encoder.Write(data) // neither destination returns errors
			flush(width)
		}
		encoder.Close()
		flush(1)
	})
}

// decodeBase64 skips characters outside the alphabet, and prints what precedes a truncated group, as BusyBox does.
func (c *command) decodeBase64(r io.Reader) {
	var group []byte
	for data := range c.chunks(r) {
		var out []byte
		for _, b := range data {
			inAlphabet := isDigit(b) || isLetter(b) || b == '+' || b == '/'
			padding := b == '=' && len(group) > 1
			if inAlphabet || padding {
				group = append(group, b)
			}
			if len(group) == 4 {
				var err error
				out, err = base64.StdEncoding.AppendDecode(out, group)
				c.must(err, "invalid input")
				group = group[:0]
			}
		}
		c.print(string(out))
	}
	if len(group) > 0 {
		c.fatal("truncated input")
	}
}

var hashes = map[string]func() hash.Hash{
	"md5sum": md5.New, "sha1sum": sha1.New, "sha256sum": sha256.New, "sha512sum": sha512.New,
}

func checksum(c *command) {
	c.eachInput(cantOpen, func(name string, r io.Reader) {
		sum := hashes[c.name]()
		if _, err := kernel.Copy(sum, r); c.ok(err, "can't read '%s'", name) {
			c.printf("%x  %s\n", sum.Sum(nil), name)
		}
	})
}

func compare(c *command) {
	c.atMost(2)
	if len(c.args) == 1 {
		c.args = append(c.args, "-")
	}
	c.failure = 2
	if c.Has("s") {
		c.out = io.Discard
		c.SetFile(2, nil)
	}
	var data []string
	c.eachInput(bareName, func(_ string, r io.Reader) { data = append(data, c.readAll(r)) })
	if c.status != 0 || data[0] == data[1] {
		return
	}
	c.status = 1
	for i := range min(len(data[0]), len(data[1])) {
		if data[0][i] != data[1][i] {
			c.printf("%s %s differ: char %d, line %d\n", c.args[0], c.args[1], i+1, strings.Count(data[0][:i], "\n")+1)
			return
		}
	}
	c.Errorf("EOF on %s", choose(len(data[0]) < len(data[1]), c.args[0], c.args[1]))
}

func dd(c *command) {
	settings := map[string]string{"if": "-", "bs": "512"}
	for _, arg := range c.args {
		key, value, _ := strings.Cut(arg, "=")
		settings[key] = value
		if !slices.Contains([]string{"if", "of", "bs", "count"}, key) && arg != "status=none" {
			c.unsupported(arg)
		}
	}
	size := int64(c.number(settings["bs"]))
	count := math.MaxInt
	if size == 0 {
		c.fatal("invalid number '0'")
	}
	if text, ok := settings["count"]; ok {
		count = c.number(text)
	}
	c.withInput(settings["if"], cantOpen, func(_ string, r io.Reader) {
		if name, ok := settings["of"]; ok {
			defer c.outputTo(name).Close()
		}
		n, err := io.CopyN(c, r, min(int64(count), math.MaxInt64/size)*size)
		if !errors.Is(err, io.EOF) {
			c.must(err, "read error")
		}
		if settings["status"] == "" {
			fmt.Fprintf(c.Stderr(), "%[1]d+%[2]d records in\n%[1]d+%[2]d records out\n", n/size, min(n%size, 1))
		}
	})
}
