// Package coreutils implements the programs of simulated containers that need no network, with BusyBox's common flags
// and messages. Each program lists its flags; any other flag is reported as not simulated.
package coreutils

import (
	"maps"
	"slices"
	"strings"

	"kuberow/internal/sim/kernel"
)

type program struct {
	run      func(*command)
	flags    string // as for ParseFlags, or ownFlags
	operands int    // the least number
}

// ownFlags marks a program that receives its arguments unparsed.
const ownFlags = "*"

var programs = map[string]program{
	"[":         {test, ownFlags, 0},
	"base64":    {base64Program, "dw: decode=d", 0},
	"basename":  {basename, "+", 1},
	"busybox":   {busybox, "+", 0},
	"cat":       {cat, "nu", 0},
	"chgrp":     {chown, "R", 2},
	"chmod":     {chmod, ownFlags, 2},
	"chown":     {chown, "R", 2},
	"clear":     {func(c *command) { c.print("\x1b[H\x1b[J") }, "", 0},
	"cmp":       {compare, "s", 2},
	"cp":        {cp, "rRapfnvLPd", 2},
	"cut":       {cut, "b:c:d:f:s", 0},
	"date":      {date, "ud:r:RI? utc=u date=d", 0},
	"dd":        {dd, "", 0},
	"df":        {df, "hkP", 0},
	"dirname":   {dirname, "+", 1},
	"du":        {du, "ashkmcd:", 0},
	"echo":      {echo, ownFlags, 0},
	"egrep":     {grep, grepFlags, 0},
	"env":       {env, "+iu:", 0},
	"expr":      {expr, ownFlags, 0},
	"false":     {func(c *command) { c.status = 1 }, ownFlags, 0},
	"fgrep":     {grep, grepFlags, 0},
	"find":      {find, ownFlags, 0},
	"grep":      {grep, grepFlags, 0},
	"groups":    {groups, "", 0},
	"head":      {head, "#n:c:qv", 0},
	"hostname":  {hostname, "ifsd fqdn=f", 0},
	"id":        {id, "ugGnr", 0},
	"kill":      {kill, ownFlags, 1},
	"killall":   {killall, ownFlags, 1},
	"ln":        {ln, "sfn", 1},
	"ls":        {ls, "1aAdlnhrRtSFpLC color", 0},
	"md5sum":    {checksum, "", 0},
	"mkdir":     {mkdir, "pm: parents=p", 1},
	"mktemp":    {mktemp, "dtp:", 0},
	"mount":     {mount, "", 0},
	"mv":        {mv, "fnv", 2},
	"nohup":     {nohup, "+", 1},
	"pause":     {pause, "", 0},
	"pgrep":     {pgrep, "flx", 1},
	"pidof":     {pidof, "", 0},
	"pkill":     {pkill, ownFlags, 1},
	"printenv":  {printenv, "", 0},
	"printf":    {printf, ownFlags, 1},
	"ps":        {ps, "aAefuxwo:", 0},
	"pwd":       {pwd, "LP", 0},
	"readlink":  {readlink, "fn", 1},
	"realpath":  {realpath, "", 1},
	"rev":       {rev, "", 0},
	"rm":        {rm, "rRfv", 0},
	"rmdir":     {rmdir, "p", 1},
	"sed":       {sed, "nrEe:i?", 0},
	"seq":       {seq, "+-ws:", 1},
	"sha1sum":   {checksum, "", 0},
	"sha256sum": {checksum, "", 0},
	"sha512sum": {checksum, "", 0},
	"shuf":      {shuf, "ei:n:o:", 0},
	"sleep":     {sleep, "-", 1},
	"sort":      {sortProgram, "nrufsk:t:o:", 0},
	"stat":      {stat, "Lc:", 1},
	"sync":      {func(*command) {}, "", 0},
	"tac":       {tac, "", 0},
	"tail":      {tail, "#n:c:qvfF", 0},
	"tar":       {tarProgram, ownFlags, 1},
	"tee":       {tee, "a", 0},
	"test":      {test, ownFlags, 0},
	"timeout":   {timeout, "+s:", 2},
	"touch":     {touch, "cd:", 1},
	"tr":        {tr, "+cds", 1},
	"true":      {func(*command) {}, ownFlags, 0},
	"tty":       {tty, "", 0},
	"uname":     {uname, "asnrm", 0},
	"uniq":      {uniq, "cdui", 0},
	"usleep":    {usleep, "", 1},
	"watch":     {watch, "+tn:", 1},
	"wc":        {wc, "lwmc", 0},
	"which":     {which, "", 1},
	"whoami":    {whoami, "", 0},
	"xargs":     {xargs, "+0rn:I:", 0},
	"yes":       {yes, ownFlags, 0},
}

// Programs returns a new map of all programs by name.
func Programs() map[string]kernel.Program {
	all := map[string]kernel.Program{}
	for name := range programs {
		all[name] = func(p *kernel.Process) int { return Run(p, slices.Concat([]string{name}, p.Args[1:])) }
	}
	return all
}

// Applets returns the sorted names of the programs in the busybox image, including those that are not simulated.
func Applets() []string {
	names := slices.AppendSeq(strings.Fields(otherApplets), maps.Keys(programs))
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool { return name == "pause" })
}
