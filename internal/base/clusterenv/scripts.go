package clusterenv

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// A command cannot leave a user namespace, and cannot safely run twice. So whether it works under the mount has to be
// decided from its text. That is a guess, which [Home.Advice] and [ModeVariable] let the user correct.

const (
	maxScripts    = 100
	maxScriptSize = 1 << 20
	// prefixWords matches what may stand before a program's name.
	prefixWords = `(?:(?:if|then|else|do|while|until|exec|env|time|timeout|nice|nohup|xargs|\w*sh|\w+=[\w./]*|[-\d]\w*) +["']?)*`
)

// taskFiles holds the files in which task runners find their commands.
var taskFiles = map[string]string{"make": "Makefile", "npm": "package.json", "yarn": "package.json"}

// scripts holds command lines and the scripts that they name, without comments and messages.
type scripts struct {
	env  []string
	dir  string
	text string
}

var (
	scriptWord = lazyregexp.New(`[\pL\pN_~$./+{}-]+`)
	quotedText = lazyregexp.New(`"([^"\n]+)"|'([^'\n]+)'`)
	comment    = lazyregexp.New(`(?m)(^|[ \t])#([^!\n].*)?$`)
	scriptName = lazyregexp.New(`\.(\w*sh|bats|py|rb|pl|[cm]?js|mk)$|[Mm]akefile$|package\.json$`)
	// firstWord matches a word that is run, rather than one that is an argument.
	firstWord = lazyregexp.New("(?m)(?:^|[;|&(`]|:-|sh -\\w*c [\"']?)[ \t@!]*" + prefixWords + `([\w./-]+)`)
	// printedText matches what a script prints without passing it to another command.
	printedText   = lazyregexp.New("(?m)\\b(?:echo|printf) [^;|&>(`\\n]*(;|&|>&|$)")
	changesDir    = lazyregexp.New(`(?:\bcd| -C) +"?([^\s"';|&)]+)`)
	kubeVariable  = lazyregexp.New(`(?m)(\w+)=\S*/\.kube/?($|[\s"';}])`)
	needPrivilege = []string{"sudo", "doas", "pkexec", "podman", "buildah"} // the last two run newuidmap
)

// Line returns a command line for [Commands] from a program's arguments.
func Line(args []string) string {
	words := slices.Clone(args)
	for i, word := range words {
		if strings.Contains(word, " ") {
			words[i] = "'" + word + "'"
		}
	}
	return strings.Join(words, " ")
}

func readScripts(env []string, commands Commands) scripts {
	s := scripts{env: env, dir: commands.Dir}
	type script struct{ dir, text string }
	queue := []script{{commands.Dir, strings.Join(commands.Lines, "\n")}}
	seen := map[string]bool{}
	for i := 0; i < len(queue) && i < maxScripts; i++ {
		text := printedText().ReplaceAllString(comment().ReplaceAllString(queue[i].text, ""), "$1")
		s.text += text + "\n"
		for _, path := range s.namedFiles(queue[i].dir, text) {
			if seen[path] {
				continue
			}
			seen[path] = true
			content := readSmallFile(path)
			if bytes.HasPrefix(content, []byte("#!")) || content != nil && scriptName().MatchString(path) {
				queue = append(queue, script{filepath.Dir(path), string(content)})
			}
		}
	}
	return s
}

// namedFiles returns the paths that a script in dir may run.
func (s scripts) namedFiles(dir, text string) (paths []string) {
	words := scriptWord().FindAllString(text, -1)
	for _, m := range quotedText().FindAllStringSubmatch(text, -1) {
		words = append(words, m[1]+m[2])
	}
	searched := map[string]bool{} // a long here-document repeats its first words
	for _, m := range firstWord().FindAllStringSubmatch(text, -1) {
		if searched[m[1]] {
			continue
		}
		searched[m[1]] = true
		paths = append(paths, s.program(m[1]))
		if name, found := taskFiles[m[1]]; found {
			words = append(words, name)
		}
	}
	dirs := []string{dir}
	for _, m := range changesDir().FindAllStringSubmatch(text, -1) {
		if named := s.file(m[1]); !slices.Contains(dirs, named) {
			dirs = append(dirs, named)
		}
	}
	slices.Sort(words)
	for _, word := range slices.Compact(words) {
		paths = append(paths, s.file(word))
		for _, dir := range dirs { // also for a path such as $(dirname $0)/lib.sh
			paths = append(paths, filepath.Join(dir, filepath.Base(word)))
		}
	}
	return paths
}

func (s scripts) file(word string) string {
	if rest, found := strings.CutPrefix(word, "~/"); found {
		word = "$HOME/" + rest
	}
	path := os.Expand(word, func(name string) string { return lookup(s.env, name) })
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(s.dir, path)
}

// program searches the commands' PATH, and returns "" if it finds nothing.
func (s scripts) program(word string) string {
	if strings.Contains(word, "/") {
		return s.file(word)
	}
	for _, dir := range filepath.SplitList(lookup(s.env, "PATH")) {
		path := filepath.Join(dir, word)
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			return path
		}
	}
	return ""
}

// workUnderMount is false if the commands use a snap, or a program that needs setuid.
func (s scripts) workUnderMount(keepsPrivileges bool) bool {
	programs := []string{"helm", "kubectl"} // which compiled programs run too
	for _, m := range firstWord().FindAllStringSubmatch(s.text, -1) {
		programs = append(programs, m[1])
	}
	for _, word := range scriptWord().FindAllString(s.text, -1) {
		if slices.Contains(needPrivilege, filepath.Base(word)) {
			programs = append(programs, word)
		}
	}
	slices.Sort(programs)
	for _, name := range slices.Compact(programs) {
		path, _ := filepath.EvalSymlinks(s.program(name))
		info, missing := os.Stat(path)
		switch {
		case missing != nil || info.IsDir():
		case filepath.Base(path) == "snap": // even as root, a snap may leave the mount namespace
			return false
		case keepsPrivileges:
		case info.Mode()&fs.ModeSetuid != 0 || slices.Contains(needPrivilege, filepath.Base(name)):
			return false
		}
	}
	return true
}

// needPrivateHome reports whether the mount alone is not enough: a mount point cannot be removed, and the user's
// startup files could set KUBECONFIG.
func (s scripts) needPrivateHome() bool {
	return s.removesKube() || readsStartupFiles().MatchString(s.text)
}

func (s scripts) removesKube() bool {
	path := `(\S*/)?\.kube`
	for _, m := range kubeVariable().FindAllStringSubmatch(s.text, -1) {
		path += `|\$\{?` + m[1] + `\}?`
	}
	return regexp.MustCompile(`(?m)\b(rm|rmdir|mv)( +-\S+)* +"?(` + path + `)/?"?($|[\s';|&)])`).MatchString(s.text)
}

// readSmallFile returns nil for anything else.
func readSmallFile(path string) []byte {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > maxScriptSize {
		return nil
	}
	content, _ := os.ReadFile(path)
	return content
}
