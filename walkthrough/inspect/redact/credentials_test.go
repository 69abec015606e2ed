package redact_test

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/walkthrough/inspect/redact"
)

// In these objects, X stands for a credential. Everything else must stay.
func TestCredentialsOutsideSecrets(t *testing.T) {
	for _, object := range []string{
		`{"env":[{"name":"DB_PASSWORD","value":"X"},{"name":"USER","value":"app"}]}`,
		`{"env":[{"name":"JWT_SECRET","value":"X"},{"name":"URL","value":"postgres://app:X@db/shop"}]}`,
		`{"args":["--api-key=X","sh -c 'PGPASSWORD=X'","token=\"X\" pwd='X' a=b","https://a/?token=X\u0026b=c"]}`,
		`{"data":{"app.env":"A=1\nDB_PASS=X\nB=2","client-secret":"X"},"spec":{"adminPassword":"X"}}`,
		`{"annotations":{"applied":"{\"env\":[{\"name\":\"TOKEN\",\"value\":\"X\"}]}"}}`,
		`{"args":["app:X@tcp(mysql:3306)/shop","--dsn=app:X@(mysql)/","app:X@unix(/run/s)/db","app:X@/db"]}`,

		`{"env":[{"name":"ALLOW_EMPTY_PASSWORD","value":"yes"}],"args":["RANDOM_PASSWORD=1","use-token=Off"]}`,
		`{"env":[{"name":"PWD","value":"/app"},{"name":"USE_TOKEN","value":"true"},{"name":"TOKEN","value":""}]}`,
		`{"args":["redis://:$(PASSWORD)@cache","PASSWORD=$(cat f) TOKEN=${T} pass=$P"]}`,
		`{"annotations":{"auth-secret":"basic-auth"}, "spec":{"tlsSecret":"web-tls","automountToken":false}}`,
		`{"binaryData":{"token":"YWJjZA=="},"labels":{"token":"abcd"},"imageID":"docker://nginx:1.27@sha256:ab"}`,
	} {
		got := redact.CredentialsInJSON([]byte(strings.ReplaceAll(object, "X", "quince7")), redact.Hide)
		if want := strings.ReplaceAll(object, "X", redact.Hidden); string(got) != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestExportHidesCredentialsInVariablesAndCommands(t *testing.T) {
	const value = "Quince??>>7"
	c := startLeaky(t, false)
	c.store("s", value)
	spellings := []string{
		value, fmt.Sprintf("%x", value), fmt.Sprintf("%X", value), base64.URLEncoding.EncodeToString([]byte(value)),
	}
	template := &corev1.PodTemplate{ObjectMeta: metav1.ObjectMeta{Name: "t"}}
	template.Template.Spec.Containers = []corev1.Container{{
		Name: "app", Image: "nginx", Args: spellings,
		Env: []corev1.EnvVar{{Name: "DB_PASSWORD", Value: "Medlar7"}, {Name: "URL", Value: "db://app:Medlar8@host"}},
	}}
	must(t, c.client.Post().Namespace("default").Resource("podtemplates").Body(template).Do(t.Context()).Error())
	file := exported(t, c.Database())
	if !strings.Contains(file, "db://app:(hidden)@host") {
		t.Error("the export lacks the URL")
	}
	for _, text := range append(spellings, "Medlar") {
		if strings.Contains(file, text) {
			t.Errorf("the export has %s", text)
		}
	}
}
