package redact

// Database clients take a password with a short flag or a plain word, which means something else to other programs.
// A client's name counts anywhere in a command, because any program can run another, as sudo and timeout do.

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

const (
	mysqlProgram = `(?:mysql|mariadb)(?:-?(?:admin|dump|check|import|show))?` // -pPASSWORD
	adminProgram = `(?:mysql|mariadb)-?admin`                                 // password PASSWORD
	redisProgram = `(?:redis|valkey)-(?:cli|benchmark)`                       // -a PASSWORD

	wordStart = `(?:^|[\s;|&(\[,"'` + "`" + `]|bin/|\./)`
	// otherArguments stay within one command of a shell or one YAML list.
	otherArguments = `["']?(?:[ \t,](?:` + argumentPart + `)*?)??(?:\r?\n\s*-.*?)*?[\s,"']`
	argumentPart   = `[^\n;|&\\\]]|\\(?s:.)|>&|"[^"\n]*"|'[^'\n]*'`
)

var (
	isMySQL = lazyregexp.New(`^` + mysqlProgram + `$`)
	isAdmin = lazyregexp.New(`^` + adminProgram + `$`)
	isRedis = lazyregexp.New(`^` + redisProgram + `$`)

	mysqlFlag    = lazyregexp.New(commandUpTo(mysqlProgram, `-p`))
	adminCommand = lazyregexp.New(commandUpTo(adminProgram, `password\b`))
	redisFlag    = lazyregexp.New(commandUpTo(redisProgram, `-a`))

	// namesObject matches where mysql is not a program: "docker run --name mysql" and "kubectl patch sts mysql -p".
	namesObject = lazyregexp.New(`--name[ \t]+\w+|kubectl[^\n;|&'"]* patch [^\n;|&'"]*? -p`)
)

// commandUpTo returns an expression for a command up to an argument. The program can be a variable such as $MYSQL.
func commandUpTo(program, argument string) string {
	variable := strings.ToUpper(strings.ReplaceAll(program, "-", "_"))
	return wordStart + `(?:` + program + `|\$\{?` + variable + `\}?)` + otherArguments + argument
}

// mayNameClient is much faster than the expressions.
func mayNameClient(text string) bool {
	parts := []string{"mysql", "mariadb", "redis-", "valkey-", "MYSQL", "MARIADB", "REDIS_", "VALKEY_"}
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}

// namedClients says which clients the earlier items of a list have named.
type namedClients struct {
	mysql, admin, redis bool
	kubectl, patches    bool // kubectl patch has a -p of its own
}

func (c *namedClients) read(previous, item string) {
	if item == "--" { // as in "kubectl exec mysql -- mkdir -pv"
		*c = namedClients{}
	}
	c.kubectl = c.kubectl || path.Base(item) == "kubectl"
	c.patches = c.patches || c.kubectl && item == "patch"
	if previous != "--name" && mayNameClient(item) {
		name := path.Base(item)
		c.mysql = c.mysql || isMySQL().MatchString(name)
		c.admin = c.admin || isAdmin().MatchString(name)
		c.redis = c.redis || isRedis().MatchString(name)
	}
}

// clientArgument replaces an item of a list if it has the password of a database client.
func (replace Replacer) clientArgument(clients namedClients, previous, value string) string {
	if clients.redis && previous == "-a" || clients.admin && previous == "password" {
		return replace.literal("password", value)
	}
	password, found := strings.CutPrefix(value, "-p")
	if found && clients.mysql && !clients.patches {
		return "-p" + replace.literal("password", password)
	}
	return value
}

// clientPasswords returns the passwords in a text's commands for database clients.
func clientPasswords(text string) (found []span) {
	if !mayNameClient(text) {
		return nil
	}
	// Both replacements end a command, and keep the offsets.
	commands := strings.ReplaceAll(text, " -- ", " ;; ")
	commands = namesObject().ReplaceAllStringFunc(commands, func(s string) string { return strings.Repeat(";", len(s)) })
	ends := func(command func() *regexp.Regexp, argument string) (offsets []int) {
		if !strings.Contains(text, argument) { // for speed
			return nil
		}
		for _, at := range command().FindAllStringIndex(commands, -1) {
			offsets = append(offsets, at[1])
		}
		return offsets
	}
	for _, at := range ends(mysqlFlag, "-p") {
		inBrackets := strings.HasSuffix(strings.TrimRight(text[:at-len("-p")], `\"' `), ",")
		start, end := attachedValue(text[at:], inBrackets)
		if start < end {
			found = append(found, span{"password", at + start, at + end})
		}
	}
	for _, at := range append(ends(adminCommand, "password"), ends(redisFlag, "-a")...) {
		if start, end := nextArgument(text[at:]); start < end {
			found = append(found, span{"password", at + start, at + end})
		}
	}
	return found
}
