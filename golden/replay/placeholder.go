package replay

import (
	"regexp"

	"kuberow/internal/base/lazyregexp"
)

// In a command, {} stands for the proxy's URL, but it is also an empty object in JSON and YAML. It is replaced only
// where data is unlikely: at the start of a URL with a path, or as the value of a flag that names a server.

const (
	wordStart  = `(?:^|[\s(;|&])`
	serverFlag = `(?:-s|--?(?:[a-z-]*(?:server|url)|master|host|endpoint|address))`
)

var (
	// The URL may be the value of a flag or variable. A quote that follows JSON's or YAML's punctuation starts data.
	urlStart  = lazyregexp.New(`((?:^|(?:^|[^:,\s])[\s(;|&]+)(?:(?:--?[\w-]+|[A-Z_]+)=)?["']?)\{\}(["']?/)`)
	flagValue = lazyregexp.New(`(` + wordStart + serverFlag + `(?:=|\s+)["']?)\{\}(["']?(?:$|[\s);|&]))`)
	flagAlone = lazyregexp.New(`^` + serverFlag + `$`)
)

// expandLine replaces the placeholders in a shell command, or in an argument, which may be one.
func expandLine(line, url string) string {
	// flagValue runs twice, because a match consumes the space with which the next one begins.
	for _, placeholder := range []*regexp.Regexp{urlStart(), flagValue(), flagValue()} {
		line = placeholder.ReplaceAllString(line, "${1}"+url+"${2}")
	}
	return line
}

// expandArgs replaces the placeholders in a command's arguments.
func expandArgs(args []string, url string) {
	for i := 1; i < len(args); i++ {
		if args[i] == "{}" && flagAlone().MatchString(args[i-1]) {
			args[i] = url
		} else {
			args[i] = expandLine(args[i], url)
		}
	}
}
