package runner

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"fmt"

	"github.com/jmoiron/sqlx"
)

//go:embed exam_rights.sql
var excessiveRight string

const exampleBinding = "kubectl create rolebinding student --clusterrole=edit --user=" + examUser

// checkExamRights fails if the setup grants the student nothing, or enough to forge a result.
func checkExamRights(ctx context.Context, db *sqlx.DB) error {
	var granted bool
	err := db.GetContext(ctx, &granted,
		`SELECT EXISTS (SELECT * FROM rbac_permissions WHERE subject = ? AND subject_kind = 'User')`, examUser)
	if err != nil {
		return fmt.Errorf("read the student's permissions: %w", err)
	}
	if !granted {
		return fmt.Errorf("the lab grants the user %s no permissions; add a line such as this to setup.txt: %s",
			examUser, exampleBinding)
	}

	var right struct{ Subject, Verb, Resource, Binding string }
	err = db.GetContext(ctx, &right, excessiveRight, examUser)
	if errors.Is(err, sql.ErrNoRows) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the student's permissions: %w", err)
	}
	who := "them"
	if right.Subject != examUser {
		who = right.Subject + ", as whom they can act,"
	}
	return fmt.Errorf("students could forge a result, because the %s grants %s the verb %q on %q; "+
		"grant less, and only in the task's namespaces, as in: %s",
		right.Binding, who, right.Verb, right.Resource, exampleBinding)
}
