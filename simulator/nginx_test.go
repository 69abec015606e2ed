package simulator

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/controllers/kubelet"
)

const (
	ownSite   = "server { listen 8081; location / { return 200 'own site'; } }"
	ownConfig = "events {} http { " + ownSite + " }"
)

// configMount mounts a ConfigMap with one key. If the path ends with that key, it is mounted with subPath.
func configMount(path, key, text string) kubelet.Mount {
	m := kubelet.Mount{Volume: "config", Path: path, ReadOnly: true}
	m.Files = []kubelet.File{{Path: key, Data: []byte(text), Mode: 0o644}}
	if strings.HasSuffix(path, "/"+key) {
		m.SubPath = key
	}
	return m
}

func TestNginxReadsMountedConfigurations(t *testing.T) {
	const unprivileged = "nginxinc/nginx-unprivileged"
	site := func(text string) kubelet.Mount { return configMount("/etc/nginx/conf.d", "site.conf", text) }
	main := func(text string) kubelet.Mount { return configMount("/etc/nginx/nginx.conf", "nginx.conf", text) }
	template := configMount("/etc/nginx/templates", "default.conf.template",
		"server { listen ${PORT}; return 200 'own site $uri'; }")
	// want is a part of the response on port 8081, of the log if nginx exits, or of the event if there is one.
	for name, test := range map[string]struct {
		image   string
		mount   kubelet.Mount
		command []string
		want    string
	}{
		"conf.d":       {mount: site(ownSite), want: "own site"},
		"alpine":       {image: "nginx:1.27-alpine", mount: site(ownSite), want: "own site"},
		"unprivileged": {image: unprivileged, mount: site(ownSite), want: "own site"},
		"default.conf": {
			mount: configMount("/etc/nginx/conf.d/default.conf", "default.conf", ownSite), want: "own site",
		},
		"nginx.conf": {mount: main(ownConfig), want: "own site"},
		"/etc/nginx": {mount: configMount("/etc/nginx", "nginx.conf", ownConfig), want: "own site"},
		"-c": {
			mount: configMount("/config", "web.conf", "daemon off; "+ownConfig), want: "own site",
			command: []string{"nginx", "-c", "/config/web.conf"},
		},
		"template":              {mount: template, want: "own site /"},
		"unprivileged template": {image: unprivileged, mount: template, want: "own site /"},
		"template in 1.18":      {image: "nginx:1.18", mount: template, want: "own site /"},
		"template before 1.18":  {image: "nginx:1.16", mount: template, want: "refused"},
		"template without the entrypoint": {
			mount: template, command: []string{"nginx", "-g", "daemon off;"}, want: "refused",
		},
		"envsubst": {mount: template, want: "own site /", command: []string{"sh", "-c", `cd /etc/nginx
			envsubst '$PORT' <templates/default.conf.template >conf.d/default.conf && exec nginx -g 'daemon off;'`}},
		"wrong extension": {mount: configMount("/etc/nginx/conf.d", "site", ownSite), want: "refused"},

		"syntax error": {
			mount: site("server {\nlisten 8081\nlocation / {} }"),
			want:  `exit: nginx: [emerg] directive "listen" is not terminated by ";" in /etc/nginx/conf.d/site.conf:3`,
		},
		"server at the top": {mount: main(ownSite), want: `exit: nginx: [emerg] "server" directive is not allowed here`},
		"daemon twice":      {mount: main("daemon off; " + ownConfig), want: `"daemon" directive is duplicate`},
		"hidden mime.types": {
			mount: configMount("/etc/nginx", "nginx.conf", "events {} http { include mime.types; }"),
			want:  `exit: nginx: [emerg] open() "/etc/nginx/mime.types" failed (2: No such file or directory)`,
		},
		"unprivileged PID file": {image: unprivileged, mount: main(ownConfig), want: `nginx.pid" failed (13:`},
		"user that Alpine lacks": {
			image: "nginx:alpine", mount: main("user www-data; " + ownConfig), want: `getpwnam("www-data") failed`,
		},

		"misspelled directive": {
			mount: site("server { expires 1h; retrun 404; }"), want: `exit: nginx: [emerg] unknown directive "retrun"`,
		},

		"module's directive": {
			mount: main("load_module a.so; brotli on; " + ownConfig), want: `event: The nginx directive "load_module"`,
		},
		"misspelled in a block": {
			mount: site("server { if ($args) { retrun 404; } }"), want: `exit: nginx: [emerg] unknown directive "retrun"`,
		},
		"table":             {mount: site("map $uri $a { default 0; /b 1; }"), want: `event: The nginx directive "map"`},
		"similar directive": {mount: site("http2 on;"), want: `event: The nginx directive "http2"`},
		"other directive": {
			mount: site("server {\nrewrite ^ /a; }"),
			want:  `event: The nginx directive "rewrite" in /etc/nginx/conf.d/site.conf:2 is not simulated`,
		},
		"other form": {
			mount: site("server { listen 443 ssl; }"), want: `event: The form of the nginx directive "listen"`,
		},
		"FastCGI":   {mount: site("include fastcgi_params;"), want: `event: The nginx directive "fastcgi_param"`},
		"recursion": {mount: site("include conf.d/*;"), want: "event: The depth of the nginx configuration"},
		"hostPath": {
			mount: kubelet.Mount{Volume: "config", Path: "/etc/nginx/conf.d", HostPath: "/srv/sites"},
			want:  "event: The content of the volume with /etc/nginx/conf.d/*.conf",
		},
		"other build": {image: "registry.k8s.io/nginx-slim:0.8", mount: site(ownSite), want: "event: a custom"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := runNginx(t, test.image, test.mount, test.command); !strings.Contains(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func runNginx(t *testing.T, image string, mount kubelet.Mount, command []string) string {
	r, err := Open(t.Context(), Config{Clock: clocktesting.NewFakeClock(noon)})
	must(t, err)
	t.Cleanup(func() { _ = r.Close(t.Context()) })
	pod := newPod("web", nil)
	pod.Spec.Containers = []corev1.Container{{
		Name: "c", Image: cmp.Or(image, "nginx"), Command: command,
		TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
	}}
	_, err = r.RunSandbox(t.Context(), pod)
	must(t, err)
	_, err = r.StartContainer(t.Context(), kubelet.ContainerConfig{
		Pod: pod, Container: &pod.Spec.Containers[0], Command: command, Mounts: []kubelet.Mount{mount},
		Env: []kubelet.EnvVar{{Name: "PORT", Value: "8081"}},
	})
	must(t, err)
	if events := slices.DeleteFunc(r.Report(t.Context()).Events, isPortReport); len(events) > 0 {
		return "event: " + events[0].Message
	}
	sandbox, _, err := r.Sandbox(t.Context(), pod.UID)
	must(t, err)
	if c := sandbox.Containers[0]; c.State != kubelet.StateRunning {
		return "exit: " + c.Message
	}
	return (&guessedPod{Runtime: r}).get(t, 8081, "/")
}
