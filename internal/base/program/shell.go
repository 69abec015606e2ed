package program

import (
	"os/exec"
	"path/filepath"
	"runtime"
)

// FindShell returns the path of a shell such as sh or bash.
//
// On Windows, the bash on PATH may be that of WSL, which runs Linux programs. Git for Windows has the right one, but by
// default puts only git.exe on PATH.
func FindShell(name string) (string, error) {
	if runtime.GOOS != "windows" {
		return exec.LookPath(name)
	}
	return findGitShell(name)
}

func findGitShell(name string) (string, error) {
	sh, err := exec.LookPath("sh")
	if err == nil {
		return exec.LookPath(filepath.Join(filepath.Dir(sh), name))
	}
	if git, missing := exec.LookPath("git"); missing == nil {
		for _, root := range []string{"..", "../.."} { // git.exe is in cmd, and in mingw64/bin
			if path, missing := exec.LookPath(filepath.Join(filepath.Dir(git), root, "bin", name)); missing == nil {
				return path, nil
			}
		}
	}
	return "", err
}
