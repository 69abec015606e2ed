package redact

// Database clients take a password with a short flag or a plain word, which means something else to other programs.

import (
	"path"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

const (
	mysqlProgram = `(?:mysql|mariadb)(?:-?(?:admin|dump|check|import|show))?` // -pPASSWORD
	adminProgram = `(?:mysql|mariadb)-?admin`                                 // password PASSWORD
	redisProgram = `(?:redis|valkey)-(?:cli|benchmark)`                       // -a PASSWORD

	// commandStart precedes a program. A mere space does not, as in "docker run mysql -p3306:3306".
	commandStart = `(?:^|[\n;|&(\["']|(?:^|\s)(?:--?|-c|exec|until|while|if|then|do|!)\s)\s*(?:\S*/bin/)?`
	// otherArguments stay within one command of a shell or one YAML list.
	otherArguments = `["']?(?:[ \t,](?:` + argumentPart + `)*?)??(?:\r?\n\s*-.*?)*?[\s,"']`
	argumentPart   = `[^\n;|&\\\]]|\\(?s:.)|>&|"[^"\n]*"|'[^'\n]*'`
)

var (
	isMySQL    = lazyregexp.New(`^` + mysqlProgram + `$`)
	isAdmin    = lazyregexp.New(`^` + adminProgram + `$`)
	isRedis    = lazyregexp.New(`^` + redisProgram + `$`)
	clientFlag = lazyregexp.New(commandStart +
		`(?:` + mysqlProgram + otherArguments + `(-p)|` + redisProgram + otherArguments + `-a)`)
	// adminCommand is apart from clientFlag, because one command can have both the old password and the new one.
	adminCommand = lazyregexp.New(commandStart + adminProgram + otherArguments + `password\b`)
)

// clientArgument replaces an item of a program's arguments if it has the password of a database client.
func (replace Replacer) clientArgument(program, previous, value string) string {
	name := path.Base(program)
	if previous == "-a" && isRedis().MatchString(name) || previous == "password" && isAdmin().MatchString(name) {
		return replace.literal("password", value)
	}
	if password, found := strings.CutPrefix(value, "-p"); found && isMySQL().MatchString(name) {
		return "-p" + replace.literal("password", password)
	}
	return value
}

// clientPasswords returns the passwords in a text's commands for database clients.
func clientPasswords(text string) (found []span) {
	names := func(parts ...string) bool {
		return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
	}
	if !names("mysql", "mariadb", "redis-", "valkey-") || !names("-p", "-a", "admin") { // for speed
		return nil
	}
	flags := clientFlag().FindAllStringSubmatchIndex(text, -1)
	for _, at := range append(flags, adminCommand().FindAllStringIndex(text, -1)...) {
		rest := text[at[1]:]
		start, end := nextArgument(rest)
		if isAttached := len(at) > 2 && at[2] >= 0; isAttached {
			start, end = attachedValue(rest, strings.HasSuffix(strings.TrimRight(text[:at[2]], `\"' `), ","))
		}
		if start < end {
			found = append(found, span{"password", at[1] + start, at[1] + end})
		}
	}
	return found
}
