package shell

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// savedFiles holds the descriptors that a command's redirections replaced.
type savedFiles struct {
	files     []savedFile
	permanent bool
}

type savedFile struct {
	fd   int
	file *kernel.File
}

func (s *shell) replaceFile(saved *savedFiles, fd int, file *kernel.File) {
	saved.files = append(saved.files, savedFile{fd, s.p.File(fd).Retain()})
	s.p.SetFile(fd, file)
}

func (s *shell) restoreFiles(saved *savedFiles) {
	for i := len(saved.files) - 1; i >= 0; i-- {
		old := saved.files[i]
		if !saved.permanent && s.replacement == nil {
			s.p.SetFile(old.fd, old.file)
		}
		old.file.Close()
	}
}

// redirect applies redirections to the shell's own descriptors, which its children inherit.
func (s *shell) redirect(redirects []*syntax.Redirect, saved *savedFiles) bool {
	s.redirecting = true
	defer func() { s.redirecting = false }()
	for _, r := range redirects {
		fd := 1
		if r.N != nil {
			fd = s.descriptor(r.N.Value)
		} else if strings.HasPrefix(r.Op.String(), "<") {
			fd = 0
		}
		file, both, err := s.redirectTarget(r)
		if err != nil {
			s.errorf("%v", err)
			return false
		}
		s.replaceFile(saved, fd, file)
		if both {
			s.replaceFile(saved, 2, file)
		}
		file.Close()
	}
	return true
}

func (s *shell) descriptor(text string) int {
	fd, err := strconv.Atoi(text)
	if err != nil || fd < 0 || fd >= kernel.MaxFiles {
		s.p.NotSimulated("file descriptor %s", text)
	}
	return fd
}

var openFlags = map[syntax.RedirOperator]vfs.Flag{
	syntax.RdrIn: vfs.Read, syntax.RdrInOut: vfs.Read | vfs.Write | vfs.Create,
	syntax.RdrOut: vfs.Overwrite, syntax.RdrClob: vfs.Overwrite, syntax.RdrAll: vfs.Overwrite,
	syntax.AppOut: vfs.Extend, syntax.AppAll: vfs.Extend,
}

// redirectTarget opens a redirection's file. both means that it is for standard output and standard error.
func (s *shell) redirectTarget(r *syntax.Redirect) (file *kernel.File, both bool, err error) {
	if r.Op == syntax.Hdoc || r.Op == syntax.DashHdoc {
		return s.p.NewFile(strings.NewReader(s.hereDocument(r)), nil, nil), false, nil
	}
	op := r.Op
	word := s.literal(r.Word)
	switch {
	case op == syntax.WordHdoc:
		return s.p.NewFile(strings.NewReader(word+"\n"), nil, nil), false, nil
	case op != syntax.DplIn && op != syntax.DplOut:
	case word == "-":
		return nil, false, nil
	case op == syntax.DplOut && r.N == nil && strings.Trim(word, "0123456789") != "":
		op = syntax.RdrAll
	default:
		if file = s.p.File(s.descriptor(word)); file == nil {
			return nil, false, fmt.Errorf("%s: %w", word, vfs.ErrBadFile)
		}
		return file.Retain(), false, nil
	}
	file, err = s.open(word, op)
	return file, op == syntax.RdrAll || op == syntax.AppAll, err
}

func (s *shell) open(name string, op syntax.RedirOperator) (*kernel.File, error) {
	if s.bash && (strings.HasPrefix(name, "/dev/tcp/") || strings.HasPrefix(name, "/dev/udp/")) {
		s.p.NotSimulated("bash's %s", name)
	}
	flag := openFlags[op]
	if s.has(noClobber) && op == syntax.RdrOut {
		if info, err := s.p.FS().Stat(s.p.Path(name)); err == nil && info.Mode().IsRegular() {
			flag |= vfs.Exclusive
		}
	}
	file, err := s.p.Open(name, flag)
	if err == nil {
		return file, nil
	}
	if s.bash {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	verb := "create"
	missing := "nonexistent directory"
	if op == syntax.RdrIn {
		verb = "open"
		missing = "no such file"
	}
	if errors.Is(err, vfs.ErrNotExist) {
		err = errors.New(missing)
	}
	return nil, fmt.Errorf("can't %s %s: %w", verb, name, err)
}

func (s *shell) hereDocument(r *syntax.Redirect) string {
	if r.Hdoc == nil {
		return ""
	}
	if delimiter := r.Word.Lit(); delimiter == "" || strings.Contains(delimiter, `\`) {
		return r.Hdoc.Lit() // a quoted delimiter turns off expansion
	}
	return s.result(expand.Document(s.expander(r.Hdoc), r.Hdoc))
}
