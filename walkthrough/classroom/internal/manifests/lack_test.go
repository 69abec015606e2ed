package manifests

import (
	"errors"
	"strings"
	"testing"
)

func TestExplain(t *testing.T) {
	secret := Lack{Kind: "Secret", Names: []string{"db"}, Referenced: true}
	longName := Lack{Kind: "Secret", Names: []string{"store-postgresql"}, Referenced: true}
	service := Lack{Kind: "Service", Names: []string{"web"}}
	template := object("Service", "{{ .Release.Name }}")
	task := "Do not use kubectl expose for web.\n```yaml\nkind: Secret\nmetadata:\n  name: db\n```\n"
	for name, c := range map[string]struct {
		lack  Lack
		files tree
		want  string // a part of the reason; empty for none
	}{
		"script":          {secret, tree{"up.sh": "k create secret \\\n generic db"}, "up.sh"},
		"variable":        {secret, tree{"up.ps1": "$name = 'db'\nkubectl create secret generic $name"}, "up.ps1"},
		"Terraform":       {secret, tree{"a.tf": `resource "kubernetes_secret" "db" {}`}, "a.tf"},
		"prose":           {secret, tree{"README": "First create the Secret `db`."}, ""},
		"inline command":  {secret, tree{"README": "Run `kubectl create secret \\\n generic db`."}, "README"},
		"fenced manifest": {secret, tree{"a.md": "```\n" + object("Secret", "db") + "```"}, "a.md"},
		"task's manifest": {secret, tree{"README.md": "# Mine\n" + task}, ""},
		"comment":         {secret, tree{"up.sh": "# The Secret db\nkubectl apply -f secret/db"}, ""},
		"misspelled kind": {secret, tree{"a.yaml": "apiVersion: v1\nkins: Secret\nmetadata: {name: db}"}, ""},
		"other name":      {secret, tree{"up.sh": "kubectl create secret generic dbs"}, ""},
		"common word":     {secret, tree{"README.md": "The db starts first."}, ""},
		"own mistake":     {secret, tree{"a.yaml": object("Secret", "db") + " x: y", "README": "The Secret db"}, ""},
		"template":        {secret, tree{"a.yaml": object("Secret", "db") + "data: {{ x }}: y"}, "a.yaml"},
		"name alone":      {longName, tree{"notes.txt": "Ask me for store-postgresql."}, ""},
		"remote chart":    {longName, tree{"up.sh": "helm install store bitnami/postgresql"}, "up.sh"},
		"add-on":          {secret, tree{"a.yaml": object("Vault", "v") + "spec: {target: db}"}, "Vault default/v"},
		"storage class":   {Lack{Kind: "StorageClass", Names: []string{"gp2"}, Referenced: true}, nil, "own cluster"},
		"remote base":     {secret, tree{"kustomization.yaml": "resources: [http://127.0.0.1:1/a]"}, "remote"},
		"ignored file": {secret, tree{
			"kustomization.yaml": "secretGenerator: [{name: db, envs: [.env]}]", ".gitignore": ".env",
		}, "the file .env, which .gitignore names"},
		"misspelled file": {secret, tree{"kustomization.yaml": "resources: [typo.yaml]"}, ""},

		"command":     {service, tree{"README.md": "```\nkubectl expose deploy web\n```"}, "README.md"},
		"Ansible":     {service, tree{"p.yml": "- k8s: {kind: Service, name: web}"}, "p.yml"},
		"description": {service, tree{"README.md": "In Kubernetes, the Service web has two pods."}, ""},
		"nested list": {service, tree{"README.md": "1. Kubernetes\n    1. Add the Service web"}, ""},
		"query":       {service, tree{"check.sh": "kubectl get service web"}, ""},
		"source code": {service, tree{"App.java": "import stereotype.Service; import web.Client;"}, ""},
		"the task":    {service, tree{"README.md": "Do not use kubectl expose for web."}, ""},
		"defined":     {service, tree{"a.yaml": object("Service", "web"), "up.sh": "kubectl expose deploy web"}, ""},
		"only chart":  {service, tree{"c/Chart.yaml": "", "c/templates/s.yaml": template}, "c/templates/s.yaml"},
		"unused chart": {service, tree{
			"c/Chart.yaml": "", "c/templates/s.yaml": template, "a.yaml": object("Service", "db"),
		}, ""},
		"installed chart": {service, tree{
			"c/Chart.yaml": "", "c/templates/s.yaml": template, "a.yaml": object("Service", "db"),
			"up.sh": "helm install shop ./c",
		}, "c/templates/s.yaml"},
	} {
		t.Run(name, func(t *testing.T) {
			s := parse(t, One(writeTree(t, c.files)), Options{Task: task})
			if got := s.Explain(c.lack); !strings.Contains(got, c.want) || c.want == "" && got != "" {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestOnlyAVariableThatCausedARejectionMakesATemplate(t *testing.T) {
	for name, c := range map[string]struct {
		spec, err  string
		isTemplate bool
	}{
		"number":          {"{priority: '${N}'}", "wrong type", true},
		"quoted value":    {"{hostname: $HOST}", `Invalid value: "$HOST"`, true},
		"shell variable":  {"{containers: [{args: [echo $HOME]}], typo: 1}", `unknown field "spec.typo"`, false},
		"another mistake": {"{containers: [{env: [{name: DB_HOST}]}], priority: high}", "wrong type", false},
	} {
		t.Run(name, func(t *testing.T) {
			s := parse(t, One(writeTree(t, tree{"a.yaml": object("Pod", "p") + "spec: " + c.spec})), Options{})
			s.Reject(Rejection{s.objects[0], errors.New(c.err)})
			if got := s.Explain(Lack{Kind: "Pod", Names: []string{"p"}}); (got != "") != c.isTemplate {
				t.Errorf("got %q", got)
			}
		})
	}
}

func TestStarterFileGivesWay(t *testing.T) {
	starter := object("Pod", "p")
	files := tree{"a.yaml": starter, "b.yaml": starter + "spec: {}"}
	plans, _ := parse(t, One(writeTree(t, files)), Options{Starters: [][]byte{[]byte(starter)}}).Plans()
	if len(plans) != 1 || plans[0][0][0].File != "b.yaml" {
		t.Errorf("got %v, want one plan with b.yaml", plans)
	}
}

func TestOtherNamespace(t *testing.T) {
	for name, c := range map[string]struct{ script, want string }{
		"the lab's":            {"kubectl get pods -n shop", "shop"},
		"created":              {"kubectl create ns shop", "shop"},
		"of the manifests":     {"kubectl create -f . --namespace=qa", "qa"},
		"of the context":       {"kubectl config set-context --current --namespace qa", "qa"},
		"variable":             {"NAMESPACE=qa\nkubectl apply -f . -n $NAMESPACE", "qa"},
		"of an add-on":         {"kubectl get pods -n monitoring", ""},
		"of a remote manifest": {"kubectl apply -n argocd -f https://example.org/a.yaml", ""},
		"default":              {"kubectl apply -f . -n default", ""},
		"escaped newline":      {`kubectl version; printf "\n shop"`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := parse(t, One(writeTree(t, tree{"up.sh": c.script})), Options{})
			if got, _ := s.otherNamespace([]string{"shop", "namespace"}); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
