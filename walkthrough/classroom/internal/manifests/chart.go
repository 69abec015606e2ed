package manifests

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/yamllimit"
)

const (
	chartFile = "Chart.yaml"
	maxCharts = 8 // that one pattern may match
)

// findCharts notes the charts that the options name, and adds their files to used. A subchart belongs to its parent.
func (s *Set) findCharts(names []string, used map[string]bool) {
	if s.options.Chart == "" {
		return
	}
	for _, name := range names {
		dir := path.Dir(name)
		isNamed := s.options.Chart == "." || Matches(s.options.Chart, dir)
		if path.Base(name) == chartFile && isNamed && s.inScope(name) && s.enclosing(dir, chartFile) == "" {
			s.charts = append(s.charts, dir)
		}
	}
	if s.charts == nil {
		s.report(Skipped, path.Join(s.options.Chart, chartFile), "the lab grades this chart, which is missing")
	}
	for _, dir := range s.charts {
		for _, name := range s.filesOfChart(dir) {
			used[name] = true
		}
	}
}

// archivedSubchart matches the folder that stands for a dependency's archive, which was unpacked when it was read.
var archivedSubchart = lazyregexp.New(`(^|/)charts/[^/]+\.tgz/`)

// filesOfChart maps each path within a chart to that within the submission.
func (s *Set) filesOfChart(dir string) map[string]string {
	files := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(s.files.Content)) {
		if inner, found := strings.CutPrefix(name, dir+"/"); found || dir == "." {
			files[archivedSubchart().ReplaceAllString(inner, "${1}charts/")] = name
		}
	}
	return files
}

// Render adds the output of the charts that the options name. A chart that Helm rejects becomes a finding.
func (s *Set) Render(ctx context.Context, helm Helm, release, tempDir string) error {
	if len(s.charts) > maxCharts {
		return fmt.Errorf("it exceeds the limit of %d charts", maxCharts)
	}
	for _, dir := range s.charts {
		files := map[string][]byte{}
		for inner, name := range s.filesOfChart(dir) {
			files[inner] = s.files.Content[name]
		}
		name := path.Join(dir, chartFile)
		if missing := missingDependency(files); missing != "" {
			const reason = "the grader does not fetch dependencies"
			s.report(Rejected, name, reason+"; run helm dependency build, and commit charts/"+missing+"-*.tgz")
			s.unbuilt = append(s.unbuilt, name+" was not rendered, because "+reason)
			continue
		}
		output, err := helm.template(ctx, files, release, s.options.Namespace, tempDir)
		if rejection, is := errors.AsType[chartError](err); is {
			s.report(Rejected, name, string(rejection))
		} else if err != nil {
			return err
		}
		s.addRendered(dir, output)
	}
	return s.checkCount()
}

// sourceComment is what Helm writes above each object. The path starts with the chart's name.
var sourceComment = lazyregexp.New(`(?m)^# Source: [^/\n]+/(.+)$`)

func (s *Set) addRendered(dir string, output []byte) {
	for _, d := range documents(output) {
		name := path.Join(dir, chartFile)
		if source := sourceComment().FindSubmatch(d.text); source != nil {
			name = path.Join(dir, string(source[1]))
		}
		if d.err != nil {
			s.report(Rejected, name, d.err.Error())
			continue
		}
		for _, o := range s.objectsIn(name, nil, d.value) {
			o.chart = dir
			s.objects = append(s.objects, o)
		}
	}
}

// missingDependency returns the name of one that the chart does not include, or "".
func missingDependency(files map[string][]byte) string {
	type metadata struct {
		Name         string
		Dependencies []struct{ Name string }
	}
	read := func(name string) (m metadata) {
		_ = yamllimit.Unmarshal(files[name], &m) // Helm reports an invalid file
		return m
	}
	var included []string
	for name := range files {
		if isSubchart, _ := path.Match("charts/*/"+chartFile, name); isSubchart {
			included = append(included, read(name).Name)
		}
	}
	for _, d := range append(read(chartFile).Dependencies, read("requirements.yaml").Dependencies...) {
		if !slices.Contains(included, d.Name) {
			return d.Name
		}
	}
	return ""
}

// writeFiles creates a folder that has only regular files.
func writeFiles(dir string, files map[string][]byte) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	for name, content := range files {
		name = filepath.FromSlash(name)
		if err := errors.Join(root.MkdirAll(filepath.Dir(name), 0o700), root.WriteFile(name, content, 0o600)); err != nil {
			return err
		}
	}
	return nil
}
