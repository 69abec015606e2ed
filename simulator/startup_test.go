package simulator

import (
	"strings"
	"testing"

	"kuberow/controllers/kubelet"
)

// popularImages are names and tags in common use, with real ones that resemble a modelled image, and typical names of
// images that users build themselves.
const popularImages = `
	adminer almalinux:9.4 alpine:3.22 alpine:edge alpine:20250108 amazonlinux:2023 bash:5.2 busybox:1.37.0
	busybox:stable-glibc busybox:unstable busybox:musl caddy:2-alpine cassandra:5.0 centos:7.9.2009 consul:1.15
	couchdb debian:12.11 debian:bookworm-slim debian:trixie-20250811 debian:oldstable debian:unstable debian:testing
	docker:dind drupal eclipse-temurin:21-jre elasticsearch:8.17.0 fedora:42 ghost:5.130.2 golang:1.26 haproxy:lts
	hello-world httpd:2.4.65-alpine3.22 influxdb jenkins/jenkins:lts kong mariadb:10.11.13 mariadb:5.5.64 mariadb:lts
	maven memcached mongo:8.0 mysql:5.7.44 mysql:8.0.43-debian mysql:9.4 mysql:oracle nats neo4j nextcloud nginx:1.7.9
	nginx:1.14.2 nginx:1.29.1-alpine-slim nginx:mainline-alpine3.22-perl nginx:stable-bookworm nginx:latest node:22
	openjdk perl:5.34.0 php:8.4-apache postgres:9.6.24 postgres:12.22-bullseye postgres:18beta3 python:3.13-slim
	rabbitmq:4-management redis:8.2.1 redis:6.0.5 redis:alpine3.22 redmine registry:2 ruby rust:1.89 solr
	tomcat:9.0.108 traefik:v3.5 ubuntu:24.04 ubuntu:25.10 ubuntu:noble-20250716 ubuntu:rolling vault
	wordpress:6.2.1-apache zookeeper alpine/git alpine/helm alpine/k8s alpine/socat alpine/psql bitnami/nginx
	bitnami/postgresql bitnami/redis curlimages/curl:8.15.0 curlimages/curl-base grafana/grafana hashicorp/vault
	hashicorp/http-echo:1.0 mendhak/http-https-echo nginx/nginx-ingress nginx/unit nginxdemos/hello
	nginxinc/nginx-unprivileged:1.29 nicolaka/netshoot:v0.14 polinux/stress-ng postgis/postgis prom/prometheus
	redis/redis-stack traefik/whoami ubuntu/nginx valkey/valkey ealen/echo-server jmalloc/echo-server
	kicbase/echo-server:1.0 bmuschko/nodejs-hello-world:1.0.0 registry.k8s.io/pause:3.10 registry.k8s.io/etcd:3.6.4-0
	registry.k8s.io/kube-proxy:v1.34.0 registry.k8s.io/nginx-slim:0.8 registry.k8s.io/e2e-test-images/agnhost:2.53
	registry.k8s.io/e2e-test-images/nautilus:1.7 k8s.gcr.io/echoserver:1.10 gcr.io/google-samples/hello-app:2.0
	gcr.io/google-samples/gb-frontend:v5 gcr.io/distroless/static mcr.microsoft.com/mssql/server:2022-latest
	quay.io/prometheus/busybox:latest public.ecr.aws/nginx/nginx:1.29 nginx2 redis1 mysql8 mssql my-nginx mynginx
	helloapp echo-server web:latest2 web:test app:1.99 nginx:2 localhost/ngnix localhost/nginx:mine
	redis:3.0.504-nanoserver redis:5-32bit debian:rc-buggy mysql:8-oraclelinux9 postgres:18beta1-alpine3.22`

const misspelledImages = `
	ngnix nginxx ngix:1.27 busybx bussybox:1.36 alpin ubunto:24.04 debain htpd rediss msql:8 postgre nginx:latests
	nginx:lastest busybox:lates nginx:Latest team/app:latset nginx:1.999 nginx:1.27.300 busybox:1.99 nginx:alpne
	nginx:1.27-apline debian:bookwrom docker.io/library/ngnix nicolaka/netshot curlimage/curl
	registry.k8s.io/puase:3.10 gcr.io/google-samples/kubernetes-bootcam:v1
	nginx:version-does-not-exist nginx:nonexistent-v2.0-xyz nginx:nonexistent-tag-xyz-123 redis:7-broken nginx:v2`

func TestNearMissesFailToPull(t *testing.T) {
	r, _ := runtime(t, "")
	check := func(images string, exist bool) {
		t.Logf("%d images", len(strings.Fields(images)))
		for image := range strings.FieldsSeq(images) {
			_, err := r.PullImage(t.Context(), newPod("p", nil), image, nil)
			if exist != (err == nil) || err != nil && !strings.Contains(err.Error(), "not found (simulated: ") {
				t.Errorf("%s with KeepReady %v: %v", image, r.config.KeepReady, err)
			}
		}
	}
	check(misspelledImages, true)
	r.config.KeepReady = false
	check(misspelledImages, false)
	check(popularImages, true)
}

// startWith starts the only container of a new pod.
func startWith(t *testing.T, r *Runtime, name, image string, config kubelet.ContainerConfig) string {
	t.Helper()
	config.Pod = newPod(name, nil)
	config.Container = &config.Pod.Spec.Containers[0]
	config.Container.Image = image
	_, err := r.RunSandbox(t.Context(), config.Pod)
	must(t, err)
	id, err := r.StartContainer(t.Context(), config)
	must(t, err)
	return id
}

func TestDatabasesNeedTheirVariables(t *testing.T) {
	r, _ := runtime(t, "")
	for i, test := range []struct {
		image, command, args, env, claim string
		keepReady                        bool
		complaint                        string
	}{
		{image: "mysql:8", complaint: "- MYSQL_ROOT_PASSWORD\n"},
		{image: "mysql", args: "--port=1", env: "MYSQL_PASSWORD=a", complaint: "MYSQL_ROOT_PASSWORD"},
		{image: "mysql", command: "docker-entrypoint.sh mysqld", env: "MYSQL_ROOT_PASSWORD=", complaint: "ERROR"},
		{image: "mariadb", complaint: "MARIADB_ROOT_PASSWORD"},
		{image: "postgres:16", env: "POSTGRES_HOST_AUTH_METHOD=md5", complaint: "POSTGRES_PASSWORD"},
		{image: "postgres", claim: "a", complaint: "POSTGRES_PASSWORD"},
		{image: "postgres", claim: "a", env: "POSTGRES_PASSWORD_FILE=/run/password"},
		{image: "postgres", claim: "a"}, // the claim is now initialized
		{image: "postgres", env: "POSTGRES_HOST_AUTH_METHOD=trust"},
		{image: "mariadb", env: "MYSQL_ALLOW_EMPTY_PASSWORD=1"},
		{image: "mysql", args: "mysql -h db"},
		{image: "mysql", command: "sleep 1d"},
		{image: "bitnami/mysql"},
		{image: "mysql", keepReady: true},
	} {
		r.config.KeepReady = test.keepReady
		config := kubelet.ContainerConfig{Command: strings.Fields(test.command), Args: strings.Fields(test.args)}
		if name, value, ok := strings.Cut(test.env, "="); ok {
			config.Env = []kubelet.EnvVar{{Name: name, Value: value}}
		}
		if test.claim != "" {
			config.Mounts = []kubelet.Mount{{Volume: "v", Path: "/var/lib/postgresql/data", Persistent: test.claim}}
		}
		id := startWith(t, r, string(rune('a'+i)), test.image, config)
		var log strings.Builder
		must(t, r.Logs(t.Context(), id, kubelet.LogOptions{}, &log, &log))
		if failed := r.containers[id].ExitCode == 1; failed != (test.complaint != "") ||
			!strings.Contains(log.String(), test.complaint) {
			t.Errorf("%+v: failed: %v, log: %s", test, failed, &log)
		}
	}
}

func TestProjectedFilesAreLinks(t *testing.T) {
	r, _ := runtime(t, "")
	files := []kubelet.File{{Path: "a", Data: []byte("1"), Mode: 0o400}, {Path: "d/b", Data: []byte("2"), Mode: 0o644}}
	id := startWith(t, r, "p", "busybox", kubelet.ContainerConfig{
		Command: []string{"sleep", "1d"},
		Mounts: []kubelet.Mount{
			{Volume: "v", Path: "/v", Files: files}, {Volume: "v", Path: "/a", SubPath: "a", Files: files},
		},
	})
	check := func(script, want string) {
		t.Helper()
		var out strings.Builder
		must(t, r.Exec(t.Context(), id, []string{"sh", "-c", script}, kubelet.Streams{Stdout: &out}))
		if out.String() != want {
			t.Errorf("%s: got %q, want %q", script, &out, want)
		}
	}
	check("cd /v; ls; readlink a; readlink d; stat -Lc %a a; cat a d/b /a", "a\nd\n..data/a\n..data/d\n400\n121")
	must(t, r.UpdateFiles(t.Context(), "p", "v", []kubelet.File{{Path: "a", Data: []byte("3"), Mode: 0o644}}))
	check("ls -A /v; cat /v/a /a", noon.UTC().Format("..2006_01_02_15_04_05")+".000000000\n..data\na\n31")
}
