package redact_test

import (
	"strings"
	"testing"

	"kuberow/walkthrough/inspect/redact"
)

// In these objects, X stands for a credential. Everything else must stay.
func TestCredentialsInTwoArguments(t *testing.T) {
	for _, object := range []string{
		`{"args":["--password","X","--user","app","--requirepass","X","-api-key","X","--db.token","X"]}`,
		`{"args":["X","serve"],"command":["app","--password"]}`,
		`{"args":["--password","--token","X","--password X"]}`,
		`{"args":["sh","-c","redis-server --requirepass X; app --token 'X' --password \\\n  \"X\" -v"]}`,
		`{"data":{"a.yaml":"args:\n- --password\n- X\n- '--token'\n- 'X'\nrun: [--token, X, \"--pass\", \"X\"]"}}`,
		`{"data":{"a.yaml":"run: [app, --token, X]"},"status":{"message":"failed: app --password X"}}`,

		`{"args":["--password-stdin","-v","--password-file","/path","--password","$(VAR)","--token","/run/token"]}`,
		`{"args":["--password","-v","--no-password","shop","--use-token","true","password","shop","--token"]}`,
		`{"args":["app --password-stdin -v --password-file /path --password $(VAR) --token \"$T\" --password -v"]}`,
		`{"args":["app --password | tee; app --token \u003e out; app --password\nls; psql --no-password shop"]}`,
		`{"status":{"message":"the --password flag is required; use --token to log in; a reset-password link"}}`,
	} {
		got := redact.CredentialsInJSON([]byte(strings.ReplaceAll(object, "X", "quince7")), redact.Hide)
		if want := strings.ReplaceAll(object, "X", redact.Hidden); string(got) != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
