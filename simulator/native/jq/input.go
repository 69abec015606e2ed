package jq

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"strings"

	"kuberow/simulator/native"
)

// inputs is a gojq.Iter over a function that returns io.EOF after the last value.
type inputs func() (any, error)

func (read inputs) Next() (any, bool) {
	value, err := read()
	if err != nil {
		return err, !errors.Is(err, io.EOF)
	}
	return value, true
}

func newDecoder(r io.Reader) *json.Decoder {
	decoder := json.NewDecoder(r)
	decoder.UseNumber()
	return decoder
}

func openInputs(p *native.Process, o *options) (inputs, error) {
	source, err := concatenate(p, o.files)
	switch {
	case o.has("R") && o.has("s"):
		return once(func() (any, error) {
			data, err := io.ReadAll(source)
			return string(data), err
		}), err
	case o.has("R"):
		return lines(source), err
	case o.has("s"):
		return once(documents(source).all), err
	}
	return documents(source), err
}

func concatenate(p *native.Process, files []string) (io.Reader, error) {
	if len(files) == 0 {
		return p.Stdin, nil
	}
	var all []byte
	for _, name := range files {
		if name == "-" {
			name = "/dev/stdin"
		}
		data, err := p.ReadFile(name)
		if err != nil {
			return nil, err
		}
		all = append(all, data...)
	}
	return bytes.NewReader(all), nil
}

func documents(source io.Reader) inputs {
	decoder := newDecoder(source)
	return func() (value any, err error) {
		err = decoder.Decode(&value)
		return value, err
	}
}

func lines(source io.Reader) inputs {
	reader := bufio.NewReader(source)
	return func() (any, error) {
		line, err := reader.ReadString('\n')
		if line != "" && errors.Is(err, io.EOF) {
			err = nil
		}
		return strings.TrimSuffix(line, "\n"), err
	}
}

func (read inputs) all() (any, error) {
	values := []any{}
	for value, more := read.Next(); more; value, more = read.Next() {
		if err, failed := value.(error); failed {
			return nil, err
		}
		values = append(values, value)
	}
	return values, nil
}

func once(read inputs) inputs {
	done := false
	return func() (any, error) {
		if done {
			return nil, io.EOF
		}
		done = true
		return read()
	}
}
