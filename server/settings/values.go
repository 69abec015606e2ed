package settings

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Record holds each flag as a list of texts, so that people can read it. These functions convert the fields.

func formatField(field any) []string {
	switch p := field.(type) {
	case *string:
		return []string{*p}
	case *bool:
		return []string{strconv.FormatBool(*p)}
	case *int:
		return []string{strconv.Itoa(*p)}
	case *int64:
		return []string{strconv.FormatInt(*p, 10)}
	case *time.Duration:
		return []string{p.String()}
	case *[]string:
		if isCleared(*p) {
			return []string{}
		}
		return slices.Clone(*p)
	case *map[string]string:
		pairs := []string{}
		for _, name := range slices.Sorted(maps.Keys(*p)) {
			pairs = append(pairs, name+"="+(*p)[name])
		}
		return pairs
	}
	panic(fmt.Sprintf("a flag of type %T cannot be remembered", field))
}

func parseField(field any, texts []string) (err error) {
	text := strings.Join(texts, ",")
	switch p := field.(type) {
	case *string:
		*p = text
	case *bool:
		*p, err = strconv.ParseBool(text)
	case *int:
		*p, err = strconv.Atoi(text)
	case *int64:
		*p, err = strconv.ParseInt(text, 10, 64)
	case *time.Duration:
		*p, err = time.ParseDuration(text)
	case *[]string:
		*p = slices.Clone(texts)
	case *map[string]string:
		*p = map[string]string{}
		for _, pair := range texts {
			name, value, _ := strings.Cut(pair, "=")
			(*p)[name] = value
		}
	}
	return err
}
