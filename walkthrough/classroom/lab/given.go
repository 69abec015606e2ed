package lab

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/classroom/submission"
)

// givenFile, in the data directory, has the task and the starter files before the student edited them.
const givenFile = "given.txt"

func (a *attempt) saveGiven(ctx context.Context, dir string) error {
	text := a.names.ReplaceMarkdown(ctx, string(a.files["task.md"])) + "\n"
	for _, file := range a.starterFiles() {
		_, contents, err := a.place(dir, file)
		if err != nil {
			return err
		}
		text += contents + "\n"
	}
	return os.WriteFile(filepath.Join(dir, ".kuberow", givenFile), []byte(text), 0o600)
}

// Given returns the text that the lab of a data directory gave to its student. A submission does not hide the Secret
// values that are in it, because the grader may expect them.
func Given(dataDir string) string {
	text, _ := os.ReadFile(filepath.Join(dataDir, givenFile)) // see checkGiven
	return string(text)
}

// checkGiven fails if the given text is missing, and a submission could therefore hide what the grader expects.
func checkGiven(ctx context.Context, db *sqlx.DB, dataDir string) error {
	if Given(dataDir) != "" {
		return nil
	}
	hides, err := submission.HidesValues(ctx, db)
	if hides {
		return fmt.Errorf("%s is missing, so a submission could hide a value that the grader expects; "+
			"resume the lab with kuberow lab start, and try again", filepath.Join(dataDir, givenFile))
	}
	return err
}
