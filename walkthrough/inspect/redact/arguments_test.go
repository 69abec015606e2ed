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
		`{"a":["mysqladmin","-uroot","password","X"]}`,
		`{"args":["mariadb-admin -u root password 'X'; mysqladmin -pX password X"]}`,
		`{"a":["mysqladmin","ping","-uroot","-pX"],"args":["-h","db","-a","X","ping"],"command":["/bin/redis-cli"]}`,
		`{"args":["sh","-c","until mysql -h db -pX -e 'select 1'; do redis-cli -a X ping | mariadb-dump -p'X'; done"]}`,
		`{"args":["/usr/bin/mysqldump \\\n  -u root \\\n  -p\"X\" shop\nkubectl exec db -- valkey-cli -a 'X'"]}`,
		`{"data":{"a.yaml":"a: [mysql, -pX, shop]\nb: ['mysql', '-pX']\nc: [\"redis-cli\", \"-a\", \"X\"]"}}`,
		`{"data":{"a.yaml":"a:\n- mysqladmin\n- ping\n- -pX\nb:\n- redis-cli\n- -a\n- X\nc: mysql"}}`,
		`{"args":["mysql -e \"SHOW DATABASES;\" -pX; mysql 2\u003e\u00261 -pX; redis-server --masterauth X"]}`,

		`{"args":["--password-stdin","-v","--password-file","/path","--password","$(VAR)","--token","/run/token"]}`,
		`{"args":["--password","-v","--no-password","shop","--use-token","true","password","shop","--token"]}`,
		`{"args":["app --password-stdin -v --password-file /path --password $(VAR) --token \"$T\" --password -v"]}`,
		`{"args":["app --password | tee; app --token \u003e out; app --password\nls; psql --no-password shop"]}`,
		`{"status":{"message":"the --password flag is required; use --token to log in; a reset-password link"}}`,
		`{"a":["mysql","password","shop"],"args":["mysqladmin password $P; mysqladmin ping; echo password shop"]}`,
		`{"a":["mysql","-p","shop","-P3306","-p$(PASSWORD)"],"b":["mkdir","-pv","mysql"],"c":["redis-cli","-p6380"]}`,
		`{"args":["mysql -p shop; mkdir -pv a; mysql -p$PASSWORD; mysql --port=1\nls -pa; docker run --name mysql -p1:2"]}`,
		`{"args":["redis-cli ping && ls -a files; redis-cli -a \"$A\"; mysqld -plugin; kubectl patch sts/mysql -p{}"]}`,
	} {
		expectHidden(t, object)
	}
}

func TestAShellsQuotingKeepsAPasswordWhole(t *testing.T) {
	for text, want := range map[string]string{
		`mysql -p'$tr0ng' shop`:   `mysql -p'X' shop`,
		`PASSWORD='$tr0ng' app`:   `PASSWORD='X' app`,
		`mysql -pa\;b; ls`:        `mysql -pX; ls`,
		`app --token a\&b & ls`:   `app --token X & ls`,
		`psql "password='$PASS'"`: `psql "password='$PASS'"`,
	} {
		if got := redact.CredentialsInText(text, func(_, _ string) string { return "X" }); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestAPrefixDoesNotRevealAClientsPassword(t *testing.T) {
	prefixes := []string{
		"", "sudo ", "sudo -u mysql ", "timeout 5 ", "gosu mysql ", "env A=b nohup ", "docker exec -i db ", "./",
		"kubectl exec mysql -- ", "/usr/local/bin/", "a-wrapper-of-our-own ",
	}
	commands := []string{"mysql -uroot -pX shop", "mariadb-admin -u root password X", "redis-cli -h db -a X ping"}
	for _, prefix := range prefixes {
		for _, command := range commands {
			words := strings.Fields(prefix + command)
			expectHidden(t, `{"args":["sh","-c","`+prefix+command+`"]}`)
			expectHidden(t, `{"command":["`+strings.Join(words, `","`)+`"]}`)
			expectHidden(t, `{"args":["`+strings.Join(words[1:], `","`)+`"],"command":["`+words[0]+`"]}`)
		}
	}
}

func TestCredentialsBehindAShellsVariables(t *testing.T) {
	for _, object := range []string{
		`{"args":["$(brew --prefix)/bin/mysql -pX; $MYSQLADMIN password X; ${MYSQL} -pX; \"$REDIS_CLI\" -a X"]}`,
		`{"args":["redis-cli","-a","${P:-X}"],"env":[{"name":"PASSWORD","value":"${A:-${B-X}}"}]}`,
		`{"args":["mysqladmin password \"${NEW:-X}\"; : ${DB_PASSWORD:=X}; login ${TOKEN:-X}"]}`,

		`{"args":["mysql -p${A:-$B}; echo ${PASSWORD:-} ${PASSWORD:?unset} ${HOST:-db} ${TOKEN:-/run/token}"]}`,
		`{"args":["kubectl exec mysql -- mkdir -pv a; kubectl patch sts mysql -p'{\"spec\":{}}'; cp /lib/mysql -pr a"]}`,
		`{"a":["kubectl","exec","mysql","--","mkdir","-pv"],"b":["docker","run","--name","mysql","-p3306:3306"]}`,
	} {
		expectHidden(t, object)
	}
}

func TestAPasswordIsHiddenWhateverItLooksLike(t *testing.T) {
	for _, password := range []string{"12:34", "{}", "[{"} {
		for _, object := range []string{
			`{"command":["sudo","mysql","-pX"]}`,
			`{"command":["docker","run","--name","mysql","mysql:8","mysql","-pX"]}`,
			`{"args":["mysql -p'X'; docker run --name mysql -p1:2 mysql:8 mysql -p'X'"]}`,
			`{"args":["kubectl -n mysql patch sts mysql -p{}; kubectl exec patch -- mysql -p'X'"]}`,
		} {
			got := redact.CredentialsInJSON([]byte(strings.ReplaceAll(object, "X", password)), redact.Hide)
			if want := strings.ReplaceAll(object, "X", redact.Hidden); string(got) != want {
				t.Errorf("got  %s\nwant %s", got, want)
			}
		}
	}
	expectHidden(t, `{"command":["kubectl","-n","mysql","patch","sts","mysql","-p[]"]}`)
}

// expectHidden takes an object in which X stands for a credential.
func expectHidden(t *testing.T, object string) {
	t.Helper()
	got := redact.CredentialsInJSON([]byte(strings.ReplaceAll(object, "X", "quince7")), redact.Hide)
	if want := strings.ReplaceAll(object, "X", redact.Hidden); string(got) != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
