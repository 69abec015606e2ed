package jq

import (
	"errors"
	"fmt"
	"strings"

	"kuberow/simulator/native"
)

// letters maps the switches to their short forms. Keys are always sorted, and output has no color.
var letters = map[string]string{
	"--raw-output": "r", "--join-output": "j", "--compact-output": "c", "--exit-status": "e", "--null-input": "n",
	"--slurp": "s", "--raw-input": "R", "--from-file": "f", "--sort-keys": "S", "--monochrome-output": "M",
}

type options struct {
	switches string
	filter   string
	files    []string
	names    []string // of variables
	values   []any
}

func (o *options) has(switches string) bool { return strings.ContainsAny(o.switches, switches) }

func parseOptions(p *native.Process) (*options, error) {
	o := &options{filter: "."}
	var operands []string
	for args := p.Args[1:]; len(args) > 0; args = args[1:] {
		switch arg := args[0]; {
		case arg == "--arg" || arg == "--argjson":
			if len(args) < 3 {
				return nil, errors.New(arg + " takes a name and a value")
			}
			if err := o.define(args[1], args[2], arg == "--argjson"); err != nil {
				return nil, err
			}
			args = args[2:]
		case !strings.HasPrefix(arg, "-") || arg == "-":
			operands = append(operands, arg)
		case letters[arg] != "":
			o.switches += letters[arg]
		case strings.Trim(arg[1:], "rjcensRfSM") == "":
			o.switches += arg[1:]
		default:
			p.NotSimulated("jq %s", arg)
		}
	}
	if len(operands) > 0 {
		o.filter = operands[0]
		o.files = operands[1:]
	}
	if !o.has("f") {
		return o, nil
	}
	filter, err := p.ReadFile(o.filter)
	o.filter = string(filter)
	return o, err
}

func (o *options) define(name, text string, isJSON bool) error {
	var value any = text
	if isJSON {
		if err := newDecoder(strings.NewReader(text)).Decode(&value); err != nil {
			return fmt.Errorf("invalid JSON text passed to --argjson: %w", err)
		}
	}
	o.names = append(o.names, "$"+name)
	o.values = append(o.values, value)
	return nil
}
