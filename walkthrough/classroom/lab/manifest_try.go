package lab

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"

	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/manifestgrade"
	"kuberow/walkthrough/classroom/play"
)

// tryManifests is lab test. It grades an empty submission, which must fail every criterion, and then each answer.
func (l *Lab) tryManifests(ctx context.Context, answers []answer, out io.Writer) error {
	tasks := []manifestgrade.Task{{Answer: map[string][]byte{}}}
	for _, a := range answers {
		files, err := l.answerFiles(linesOf(a.typed))
		if err != nil {
			return fmt.Errorf("read %s: %w", a.kind, err)
		}
		tasks = append(tasks, manifestgrade.Task{Submission: manifests.Submission{Student: a.kind}, Answer: files})
	}
	if err := l.CompileQueries(ctx); err != nil {
		return err
	}
	verdicts, err := l.runManifestTasks(ctx, tasks, nil, Grading{Timeout: ManifestTimeout})
	if err != nil {
		return err
	}
	empty := verdicts[0].Handin
	if empty.Refused != "" {
		return errors.New("grade an empty submission: " + plain(empty.Refused, 0))
	}
	if graded := verdicts[1].Handin.Results; graded != nil && len(graded) != len(empty.Results) {
		return errors.New("grade.sql must return the same criteria even if objects are missing, " +
			"but an empty submission gets others")
	}
	var early []string
	for _, r := range empty.Results {
		if r.met() {
			early = append(early, r.Criterion)
		}
	}
	return l.reportAnswers(out, answers, verdicts[1:], early)
}

// answerFiles reads a sample answer: a folder of the lab, and then any number of edits.
func (l *Lab) answerFiles(lines []string) (map[string][]byte, error) {
	if len(lines) == 0 {
		return nil, errors.New("the answer is empty")
	}
	files := map[string][]byte{}
	dir := path.Clean(strings.TrimSpace(lines[0])) + "/"
	for _, name := range l.filesIn(dir) {
		files[strings.TrimPrefix(name, dir)] = l.files[name]
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("the first line must name a folder of the lab, such as answers/right, not %q", lines[0])
	}
	for _, line := range lines[1:] {
		words, err := play.Words(line)
		if err != nil || len(words) != 4 || words[0] != "edit" {
			return nil, fmt.Errorf("expected edit FILE OLD NEW, not %q", line)
		}
		name := words[1]
		if files[name] == nil {
			return nil, fmt.Errorf("the lab has no file %q; its hidden folders are not read", dir+name)
		}
		if !bytes.Contains(files[name], []byte(words[2])) {
			return nil, fmt.Errorf("%q does not contain %q", dir+name, words[2])
		}
		files[name] = bytes.ReplaceAll(files[name], []byte(words[2]), []byte(words[3]))
	}
	return files, nil
}
