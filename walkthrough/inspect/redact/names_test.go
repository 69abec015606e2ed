package redact_test

import (
	"fmt"
	"strings"
	"testing"

	"kuberow/walkthrough/inspect/redact"
)

func TestNamesOfCredentials(t *testing.T) {
	const (
		variable  = `{"env":[{"name":%q,"value":"quince7"}]}`
		key       = `{"kind":"ConfigMap","data":{%q:"quince7"}}`
		field     = `{"spec":{%q:"Quince7"}}`
		otherData = `{"kind":"Widget","data":{%q:"quince7"}}`
		header    = `{"httpHeaders":[{"name":%q,"value":"quince7"}]}`
		flag      = `{"args":["--%s=quince7"]}`
		setting   = `{"kind":"ConfigMap","data":{"a.yaml":"%s: quince7"}}`
	)
	all := []string{variable, key, field, otherData, header, flag, setting}
	for names, hiddenIn := range map[string][]string{
		"DB_PASSWORD PGPASSWORD DBPASS requirepass PROXY_PASS INTERCOM_PASS adminToken FILE_PASSWORD": all,
		"DB_PASSWORD_PROD SECRET_KEY_BASE API_KEY_2 dbPasswordOld db.pw.prod URL_TOKEN_PROD":          {variable, key},
		"compass CACHE_BYPASS cacheBypass PASSENGERS TOKENIZER_MODE STRIPE_KEY":                       nil,
		"DB_PASSWORD_FILE SECRET_NAME TOKEN_PATH tokenURL PASSWORD_RESET_URL SECRET_KEY_FILE":         nil,
	} {
		for name := range strings.FieldsSeq(names) {
			for i, place := range all {
				object := fmt.Sprintf(place, name)
				got := string(redact.CredentialsInJSON([]byte(object), redact.Hide))
				if want := i < len(hiddenIn); (got != object) != want {
					t.Errorf("%s: hiding must be %t, got %s", object, want, got)
				}
			}
		}
	}
}
