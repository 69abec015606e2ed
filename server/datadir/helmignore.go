package datadir

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/base/gitignore"
)

// defaultName is the one directory name whose whole content is kuberow's.
const defaultName = ".kuberow"

// IgnoreInCharts lists the cluster in dir, which must exist, in the .helmignore of every Helm chart that contains it.
// Helm reads only the file of the chart that it was given, so a subchart and its parents each need the patterns.
func IgnoreInCharts(dir string) error {
	named, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	resolved, err := filepath.EvalSymlinks(named)
	if err != nil {
		return err
	}
	for _, inner := range slices.Compact([]string{named, resolved}) { // Helm follows links, so either path can lead here
		below := ""
		for chart := inner; chart != filepath.Dir(chart); chart = filepath.Dir(chart) {
			if err := ignoreInChart(chart, below); err != nil {
				return fmt.Errorf("keep Helm from packaging %s with the chart in %s: %w", dir, chart, err)
			}
			below = path.Join(filepath.Base(chart), below)
		}
	}
	return nil
}

// ignoreInChart does nothing unless dir is a chart. below is the slash-separated path from there to the data directory.
func ignoreInChart(dir, below string) error {
	if !isChart(dir) {
		return nil
	}
	patterns := []string{defaultName + "/"} // at any depth
	if !slices.Contains(strings.Split(below, "/"), defaultName) {
		patterns = nil
		for _, file := range privateFiles {
			patterns = append(patterns, helmEscaper.Replace(strings.TrimSuffix("/"+below, "/"))+file)
		}
	}
	file := filepath.Join(dir, ".helmignore")
	// Charts often link to one shared file. A link to anything else is not written through.
	if target, err := filepath.EvalSymlinks(file); err == nil && filepath.Base(target) == ".helmignore" {
		file = target
	}
	return gitignore.Append(file, patterns, 0o644)
}

// isChart is false for a shared directory such as /tmp, where any user can leave a Chart.yaml.
func isChart(dir string) bool {
	if _, err := os.Stat(filepath.Join(dir, "Chart.yaml")); err != nil {
		return false
	}
	info, err := os.Stat(dir)
	return err == nil && info.Mode()&fs.ModeSticky == 0
}

// Helm matches with filepath.Match, in which a backslash is no escape on Windows. A wildcard stands for the characters
// that a pattern cannot hold.
var helmEscaper = strings.NewReplacer("*", "[*]", "?", "[?]", "[", "[[]", `\`, "?", "\n", "?", "\r", "?")
