// Package componentconfig parses the flags and files of the kubelet and the control plane as upstream's programs do.
// It knows which names and values are valid; its callers decide which of them have an effect.
package componentconfig

import (
	"embed"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"time"
)

// data has a file for each program, and one for the kind KubeletConfiguration. A line is a type, followed by names.
// They come from the source of Kubernetes 1.37 and etcd 3.7, and from --help of Kubernetes 1.38 and of 1.34,
// which courses use.
//
//go:embed data
var data embed.FS

// typesOf returns the type of each name in a file of data.
func typesOf(file string) map[string]string {
	text, _ := data.ReadFile("data/" + file + ".txt") // a test reads every file
	types := map[string]string{}
	for line := range strings.Lines(string(text)) {
		words := strings.Fields(line)
		for _, name := range words[1:] {
			types[name] = words[0]
		}
	}
	return types
}

// ParseFlags returns the value of each flag. Booleans are "true" or "false", and a repeated list is joined.
func ParseFlags(program string, args []string) (map[string]string, error) {
	types := typesOf(program)
	flags := map[string]string{}
	for ; len(args) > 0; args = args[1:] {
		if !strings.HasPrefix(args[0], "-") {
			return nil, fmt.Errorf("this command does not take any arguments, got %q", args[0])
		}
		name, value, attached := strings.Cut(strings.TrimLeft(args[0], "-"), "=")
		name = strings.ReplaceAll(name, "_", "-")
		switch {
		case types[name] == "":
			return nil, fmt.Errorf("unknown flag: --%s", name)
		case attached:
		case types[name] == "bool":
			value = "true"
		case len(args) == 1:
			return nil, fmt.Errorf("flag needs an argument: --%s", name)
		default:
			args = args[1:]
			value = args[0]
		}
		parsed, err := parseValue(types[name], value)
		if err != nil {
			return nil, fmt.Errorf("invalid argument %q for the flag --%s: %w", value, name, err)
		}
		if types[name] == "list" && flags[name] != "" {
			parsed = flags[name] + "," + parsed
		}
		flags[name] = parsed
	}
	return flags, nil
}

func parseValue(kind, value string) (_ string, err error) {
	switch kind {
	case "bool":
		on, err := strconv.ParseBool(value)
		return strconv.FormatBool(on), err
	case "int":
		_, err = strconv.ParseInt(value, 0, 64)
	case "float":
		_, err = strconv.ParseFloat(value, 64)
	case "duration":
		_, err = time.ParseDuration(value)
	case "ip":
		if value != "" {
			_, err = netip.ParseAddr(value)
		}
	}
	return value, err
}
