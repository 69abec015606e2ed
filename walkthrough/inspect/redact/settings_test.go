package redact_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/walkthrough/inspect/redact"
)

// In these parts of files, § stands for a credential. Everything else must stay.
var settingsByFile = map[string][]string{
	"app.yaml": {
		"password: §", "db:\n  adminPassword: \"§\" # rotate\n  user: app", "- api-key: '§'", "'token' : §",
		"client_secret: § # a note", "db: {user: app, password: §, port: 1}", `db: {"password":"§"}`,
		"privateKey: |-\n  §\n\n  §\nnext: 1", "password:\n  §", "password: §\n  §", "password: &shared !!str §",
		"env:\n- name: DB_PASSWORD\n  value: §\n- name: USER\n  value: app", "# password: §",
		"env: [{name: TOKEN, value: §}]", "- password: §\n  user: app",

		"passwordFile: /path", "automountServiceAccountToken: true # a note", "secretName: x", "existingSecret: db-auth",
		"secret:\n  secretName: x", "secret: {secretName: x}", "credentials:\n  - name: a", "token: ${TOKEN}",
		"password: {{ .Values.password }}", `password: ""`, "password: ~", "password: *shared", "password: # none",
		"image: example.com/token:1.2", "token: /var/run/token", "note: cannot get token: timeout",
		"env:\n- name: TOKEN\n  valueFrom: {}", "secret: &base\n  name: x",
	},
	"app.properties": {
		"db.password=§", "db.password = §", "db.password:§", "db.password: §", "db.user = app", "use.token = off",
	},
	"redis.conf": {
		"requirepass §", `masterauth "§"`, "# requirepass §", "port 6379", "proxy_pass http://web;", "requirepass ${P}",
		"sentinel auth-pass main §",
	},
	"my.ini": {"[client]\npassword = §\n  user = app", `secret_key = "§"`, "; passwd = §", "password =", "pwd = /app"},
	"run.sh": {`echo "Enter password: $P"`, "PGPASSWORD=$P psql -h db", `token = os.environ["TOKEN"]`},
}

func objectWithFile(file, text string) string {
	return fmt.Sprintf(`{"data":{%s:%s}}`, quote(file), quote(text))
}

func wantFile(t *testing.T, file, text, want string) {
	t.Helper()
	var got struct{ Data map[string]string }
	must(t, json.Unmarshal(redact.CredentialsInJSON([]byte(objectWithFile(file, text)), redact.Hide), &got))
	if got.Data[file] != want {
		t.Errorf("%s:\nfrom %q\ngot  %q\nwant %q", file, text, got.Data[file], want)
	}
}

func TestCredentialsInConfigurationFiles(t *testing.T) {
	random := rand.New(rand.NewPCG(*seed, 3))
	check := func(file, text string) {
		t.Helper()
		value := fmt.Sprintf("%s%d", pick(random, "", "quince", "Qu!n#", "two words ", "a;b&c=", "é:"), random.Uint32())
		wantFile(t, file, strings.ReplaceAll(text, "§", value), strings.ReplaceAll(text, "§", redact.Hidden))
	}
	for _, file := range []string{"app.yaml", "app.properties", "redis.conf", "my.ini", "run.sh"} {
		parts := settingsByFile[file]
		for _, part := range parts {
			check(file, part)
		}
		for range 200 {
			text := pick(random, parts...) + "\n" + pick(random, parts...) + "\n"
			check(file, strings.ReplaceAll(text, "\n", pick(random, "\n", "\r\n")))
		}
	}
}

func TestCredentialsInJSONFiles(t *testing.T) {
	for text, want := range map[string]string{
		` [{"password": "quince"}]`:             `[{"password":"(hidden)"}]`,
		`{"password": 123456, "port": 1}`:       `{"password":"(hidden)","port":1}`,
		`{"auth": {"clientSecret": "quince"}}`:  `{"auth":{"clientSecret":"(hidden)"}}`,
		"{ // a note\n\"token\": \"a\\\"b\",}":  "{ // a note\n\"token\": \"(hidden)\",}",
		`{"tlsSecret": "web", "useToken": 1}  `: `{"tlsSecret": "web", "useToken": 1}  `,
	} {
		wantFile(t, "app.json", text, want)
	}
}

func TestSettingsOutsideConfigMaps(t *testing.T) {
	for _, object := range []string{
		`{"spec":{"values":"user: app\npassword: X\n"}}`,
		`{"status":{"message":"token: expired"}}`,
	} {
		got := redact.CredentialsInJSON([]byte(strings.ReplaceAll(object, "X", "quince7")), redact.Hide)
		if want := strings.ReplaceAll(object, "X", redact.Hidden); string(got) != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// An import that resumes pairs the stand-ins in its stored objects with the values by their order.
func TestStandInsAreFoundInTheSameOrder(t *testing.T) {
	for file, parts := range settingsByFile {
		object := []byte(objectWithFile(file, strings.ReplaceAll(strings.Join(parts, "\n"), "§", "quince")))
		var written, found []string
		object = redact.CredentialsInJSON(object, func(_, _ string) string {
			written = append(written, fmt.Sprint("hidden-", len(written)))
			return written[len(written)-1]
		})
		redact.CredentialsInJSON(object, func(_, value string) string {
			found = append(found, value)
			return value
		})
		if fmt.Sprint(found) != fmt.Sprint(written) {
			t.Errorf("%s: found %q, but wrote %q", file, found, written)
		}
	}
}

func TestSharedFilesHideTheSettingsOfAConfigMap(t *testing.T) {
	c := startLeaky(t, false)
	data := map[string]string{"app.yaml": "user: Medlar\npassword: Quince7\n"}
	configMap := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "app"}, Data: data}
	c.send(c.client.Post().Resource("configmaps").Body(configMap), "create")
	for name, file := range map[string]string{"export": exported(t, c.Database()), "saved page": c.savePage()} {
		if strings.Contains(file, "Quince7") || !strings.Contains(file, "user: Medlar") {
			t.Errorf("the %s must have the user, and not the password", name)
		}
	}
}
