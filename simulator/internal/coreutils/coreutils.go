// Package coreutils implements the programs of simulated containers that need no network, with BusyBox's common flags
// and messages. Each program lists its flags; any other flag is reported as not simulated.
package coreutils

import (
	"maps"
	"slices"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/options"
)

type program struct {
	run      func(*command)
	flags    string // as for options.Parse, or ownFlags
	operands int    // the least number
}

// ownFlags marks a program that receives its arguments unparsed.
const ownFlags = "*"

var programs = map[string]program{
	"[":         {test, ownFlags, 0},
	"base64":    {base64Program, "d|decode w=", 0},
	"basename":  {basename, options.Leading, 1},
	"busybox":   {busybox, options.Leading, 0},
	"cat":       {cat, "n u", 0},
	"chgrp":     {chown, "R", 2},
	"chmod":     {chmod, ownFlags, 2},
	"chown":     {chown, "R", 2},
	"clear":     {func(c *command) { c.print("\x1b[H\x1b[J") }, "", 0},
	"cmp":       {compare, "s", 1},
	"cp":        {cp, "r R a p f n v L P d", 2},
	"cut":       {cut, "b= c= d= f= s", 0},
	"date":      {date, "u|utc d|date= r= R I?", 0},
	"dd":        {dd, "", 0},
	"df":        {df, "h k P", 0},
	"dirname":   {dirname, options.Leading, 1},
	"du":        {du, "a s h k m c d=", 0},
	"echo":      {echo, ownFlags, 0},
	"egrep":     {grep, grepFlags, 0},
	"env":       {env, options.Leading + "i u=", 0},
	"expr":      {expr, ownFlags, 0},
	"false":     {func(c *command) { c.status = 1 }, ownFlags, 0},
	"fgrep":     {grep, grepFlags, 0},
	"find":      {find, ownFlags, 0},
	"grep":      {grep, grepFlags, 0},
	"groups":    {groups, "", 0},
	"head":      {head, options.Count + "n= c= q v", 0},
	"hexdump":   {hexdump, "C v n=", 0},
	"hostname":  {hostname, "i f|fqdn s d", 0},
	"id":        {id, "u g G n r", 0},
	"kill":      {kill, ownFlags, 1},
	"killall":   {killall, ownFlags, 1},
	"ln":        {ln, "s f n", 1},
	"ls":        {ls, "1 a A d l n h r R t S F p L C color?", 0},
	"md5sum":    {checksum, "", 0},
	"mkdir":     {mkdir, "p|parents m=", 1},
	"mktemp":    {mktemp, "d t p=", 0},
	"mount":     {mount, "", 0},
	"mv":        {mv, "f n v", 2},
	"nohup":     {nohup, options.Leading, 1},
	"pause":     {pause, "", 0},
	"pgrep":     {pgrep, "f l x", 1},
	"pidof":     {pidof, "", 0},
	"pkill":     {pkill, ownFlags, 1},
	"printenv":  {printenv, "", 0},
	"printf":    {printf, ownFlags, 1},
	"ps":        {ps, "a A e f u x w o=", 0},
	"pwd":       {pwd, "L P", 0},
	"readlink":  {readlink, "f n", 1},
	"realpath":  {realpath, "", 1},
	"rev":       {rev, "", 0},
	"rm":        {rm, "r R f v", 0},
	"rmdir":     {rmdir, "p", 1},
	"sed":       {sed, "n r E e= i?", 0},
	"seq":       {seq, options.Leading + options.Negatives + "w s=", 1},
	"sha1sum":   {checksum, "", 0},
	"sha256sum": {checksum, "", 0},
	"sha512sum": {checksum, "", 0},
	"shuf":      {shuf, "e i= n= o=", 0},
	"sleep":     {sleep, options.Negatives, 1},
	"sort":      {sortProgram, "n r u f s k= t= o=", 0},
	"stat":      {stat, "L c=", 1},
	"sync":      {func(c *command) { c.ok(c.Sync(), "error syncing") }, "", 0},
	"tac":       {tac, "", 0},
	"tail":      {tail, options.Count + "n= c= q v f F", 0},
	"tar":       {tarProgram, ownFlags, 1},
	"tee":       {tee, "a", 0},
	"test":      {test, ownFlags, 0},
	"timeout":   {timeout, options.Leading + "s=", 0},
	"touch":     {touch, "c d=", 1},
	"tr":        {tr, options.Leading + "c d s", 1},
	"true":      {func(*command) {}, ownFlags, 0},
	"tty":       {tty, "", 0},
	"uname":     {uname, "a s n r m", 0},
	"uniq":      {uniq, "c d u i", 0},
	"usleep":    {usleep, "", 1},
	"watch":     {watch, options.Leading + "t n=", 1},
	"wc":        {wc, "l w m c", 0},
	"which":     {which, "", 1},
	"whoami":    {whoami, "", 0},
	"xargs":     {xargs, options.Leading + "0 r n= I=", 0},
	"yes":       {yes, ownFlags, 0},
}

// Programs returns a new map of all programs by name.
func Programs() map[string]kernel.Program {
	all := map[string]kernel.Program{}
	for name := range programs {
		all[name] = func(p *kernel.Process) int { return runNamed(p, name, slices.Clone(p.Args[1:])) }
	}
	return all
}

// Applets returns the sorted names of the programs in the busybox image, including those that are not simulated.
func Applets() []string {
	names := slices.AppendSeq(strings.Fields(otherApplets), maps.Keys(programs))
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool { return name == "pause" })
}
