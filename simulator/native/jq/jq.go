// Package jq is jq's command line for gojq. Without a module loader, a filter can reach only its input.
package jq

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/itchyny/gojq"

	"kuberow/simulator/native"
)

// The exit statuses of jq.
const (
	statusFalse    = 1
	statusUsage    = 2
	statusNoOutput = 4
	statusError    = 5
)

type filter struct {
	*native.Process
	*options
	code   *gojq.Code
	status int
}

// Run runs jq and returns its exit status.
func Run(p *native.Process) int {
	o, err := parseOptions(p)
	var values gojq.Iter
	if err == nil {
		values, err = openInputs(p, o)
	}
	if err != nil {
		fmt.Fprintln(p.Stderr, "jq: error:", err)
		return statusUsage
	}
	f := &filter{Process: p, options: o}
	if err := f.compile(values); err != nil { // jq has functions and syntax that gojq lacks
		p.NotSimulated("this jq filter (%v)", err)
	}
	if o.has("n") {
		values = gojq.NewIter[any](nil)
	}
	return f.run(values)
}

func (f *filter) compile(values gojq.Iter) error {
	if strings.TrimSpace(f.filter) == "" {
		f.filter = "."
	}
	query, err := gojq.Parse(f.filter)
	if err != nil {
		return err
	}
	environment := gojq.WithEnvironLoader(func() []string { return f.Env })
	f.code, err = gojq.Compile(query, environment, gojq.WithVariables(f.names), gojq.WithInputIter(values))
	return err
}

func (f *filter) run(values gojq.Iter) int {
	if f.has("e") {
		f.status = statusNoOutput
	}
	for value, more := values.Next(); more; value, more = values.Next() {
		if err, failed := value.(error); failed {
			fmt.Fprintln(f.Stderr, "jq: parse error:", err)
			return statusError
		}
		err := f.apply(value)
		if halt, ok := errors.AsType[*gojq.HaltError](err); ok {
			if halt.Value() != nil {
				fmt.Fprint(f.Stderr, halt.Value())
			}
			return halt.ExitCode()
		}
		if err == nil {
			continue
		}
		if strings.Contains(err.Error(), "regular expression") { // Go has no lookaround
			f.NotSimulated("this jq filter (%v)", err)
		}
		fmt.Fprintln(f.Stderr, "jq: error:", err)
		f.status = statusError
	}
	return f.status
}

func (f *filter) apply(value any) error {
	results := f.code.Run(value, f.values...)
	for result, more := results.Next(); more; result, more = results.Next() {
		if err, failed := result.(error); failed {
			return err
		}
		text, err := f.format(result)
		if err != nil {
			return err
		}
		if !f.has("j") {
			text = append(text, '\n')
		}
		if _, err := f.Stdout.Write(text); err != nil {
			return err
		}
		f.status = 0
		if isFalse := result == nil || result == false; isFalse && f.has("e") {
			f.status = statusFalse
		}
	}
	return nil
}

func (f *filter) format(value any) ([]byte, error) {
	if text, ok := value.(string); ok && f.has("rj") {
		return []byte(text), nil
	}
	compact, err := gojq.Marshal(value)
	if err != nil || f.has("c") {
		return compact, err
	}
	var indented bytes.Buffer
	err = json.Indent(&indented, compact, "", "  ")
	return indented.Bytes(), err
}
