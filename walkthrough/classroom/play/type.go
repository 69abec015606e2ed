package play

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"kuberow/internal/base/process"
	"kuberow/walkthrough/internal/cmdline"
)

// ErrRestricted is wrapped by the error for a command that [Options.Restricted] forbids.
var ErrRestricted = errors.New("an untrusted exercise can use only its own cluster and directory")

// Type runs one command line, as a person would type it, and returns when all that it caused has settled. The output is what
// the terminal would show; status is the command's. err says that it could not be run, or did not settle.
// The commands "edit FILE OLD NEW" and "write FILE TEXT" stand for a text editor.
func (d *Desk) Type(ctx context.Context, line string) (output string, status int, err error) {
	words, err := Words(line)
	if err != nil {
		return "", 0, err
	}
	if words[0] == "edit" || words[0] == "write" {
		return "", 0, d.changeFile(words)
	}
	if !slices.Contains(programs, words[0]) {
		return "", 0, fmt.Errorf("%s: unsupported command; an exercise can run only %s", line, strings.Join(programs, ", "))
	}
	cmd := exec.Command(d.program(words[0]), words[1:]...)
	cmd.Dir, cmd.Env = d.dir, d.Env()
	if unconfined := cmdline.Confine(words, os.DirFS(d.dir)); unconfined != nil {
		if d.restricted || d.confirm != nil && !d.confirm(line) {
			return "", 0, fmt.Errorf("%w; %w", unconfined, ErrRestricted)
		}
		done, err := d.prepareScript(cmd)
		if err != nil {
			return "", 0, err
		}
		defer done()
	} else if d.fitsInProcess(words) {
		if output, status, err := d.runInProcess(ctx, words[1:]); !errors.Is(err, errNeedsProcess) {
			return output, status, cmp.Or(err, d.Settle(ctx))
		}
	}
	var text strings.Builder
	cmd.Stdout = &text
	cmd.Stderr = &text
	err = process.Run(ctx, cmd, process.Options{})
	if ended := new(exec.ExitError); errors.As(err, &ended) && ctx.Err() == nil {
		status = ended.ExitCode()
	} else if err != nil {
		return text.String(), 0, fmt.Errorf("run %s: %w", line, err)
	}
	return text.String(), status, d.Settle(ctx)
}

// Confine returns an error for a command that [Options.Restricted] forbids. It does not check the contents of files.
func Confine(words []string) error { return cmdline.Confine(words, nil) }

// Words splits a command line as every shell does. What shells do in different ways (pipes, variables, patterns) is refused: an
// exercise has to work in PowerShell, too.
func Words(line string) ([]string, error) {
	file, err := syntax.NewParser(syntax.Variant(syntax.LangPOSIX)).Parse(strings.NewReader(line), "")
	if err != nil {
		return nil, fmt.Errorf("read the command line %s: %w", line, err)
	}
	var call *syntax.CallExpr
	if len(file.Stmts) == 1 && len(file.Stmts[0].Redirs) == 0 && !file.Stmts[0].Background && !file.Stmts[0].Negated {
		call, _ = file.Stmts[0].Cmd.(*syntax.CallExpr)
	}
	if call == nil || len(call.Assigns) > 0 || len(call.Args) == 0 {
		return nil, fmt.Errorf("%s: expected a single command without pipes, variables or redirection", line)
	}
	var words []string
	for _, arg := range call.Args {
		plain := true
		syntax.Walk(arg, func(n syntax.Node) bool {
			switch n.(type) {
			case nil, *syntax.Word, *syntax.Lit, *syntax.SglQuoted, *syntax.DblQuoted:
			default:
				plain = false
			}
			return plain
		})
		word, err := expand.Literal(nil, arg)
		if err != nil || !plain {
			return nil, errors.Join(err, fmt.Errorf("%s: use single quotes around a word that contains $ or `", line))
		}
		words = append(words, word)
	}
	return words, nil
}
