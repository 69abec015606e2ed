package servers

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"kuberow/simulator/internal/coreutils"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/nginxconf"
	"kuberow/simulator/internal/vfs"
)

const (
	nginxUser       = 101
	nginxRoot       = "/usr/share/nginx/html"
	nginxConfigFile = nginxconf.Prefix + "/nginx.conf"
	nginxSiteDir    = nginxconf.Prefix + "/conf.d"
	nginxSiteFile   = nginxSiteDir + "/default.conf"
	nginxCacheDir   = "/var/cache/nginx"
	nginxPIDFile    = "/var/run/nginx.pid"
	nginxAccessLog  = "/var/log/nginx/access.log"
	nginxErrorLog   = "/var/log/nginx/error.log"

	// The directives have the spacing of the real files, because scripts edit them with sed.
	nginxConfig = `%sworker_processes  auto;
error_log  ` + nginxErrorLog + ` notice;
pid        %s;
events {
    worker_connections  1024;
}
http {
%s    include       /etc/nginx/mime.types;
    default_type  application/octet-stream;
    log_format  main  '$remote_addr - $remote_user [$time_local] "$request" '
                      '$status $body_bytes_sent "$http_referer" '
                      '"$http_user_agent" "$http_x_forwarded_for"';
    access_log  ` + nginxAccessLog + `  main;
    sendfile        on;
    keepalive_timeout  65;
    include /etc/nginx/conf.d/*.conf;
}
`
	nginxTempPaths = `    proxy_temp_path /tmp/proxy_temp;
    client_body_temp_path /tmp/client_temp;
    fastcgi_temp_path /tmp/fastcgi_temp;
    uwsgi_temp_path /tmp/uwsgi_temp;
    scgi_temp_path /tmp/scgi_temp;
`
	nginxDefaultSite = `server {
    listen       %d;
    server_name  localhost;
    location / {
        root   ` + nginxRoot + `;
        index  index.html index.htm;
    }
    error_page   500 502 503 504  /50x.html;
    location = /50x.html {
        root   ` + nginxRoot + `;
    }
}
`
	nginxPage = `<!DOCTYPE html>
<html>
<head>
<title>Welcome to nginx!</title>
</head>
<body>
<h1>Welcome to nginx!</h1>
<p>This is the default page of kuberow's simulated nginx.</p>
</body>
</html>
`
)

// configFiles returns the text of nginx.conf and default.conf.
func (n *Nginx) configFiles() (main, site string) {
	if n.Unprivileged {
		return fmt.Sprintf(nginxConfig, "", "/tmp/nginx.pid", nginxTempPaths), fmt.Sprintf(nginxDefaultSite, 8080)
	}
	return fmt.Sprintf(nginxConfig, "user  nginx;\n", nginxPIDFile, ""), fmt.Sprintf(nginxDefaultSite, 80)
}

func (n *Nginx) hasDefaultConfig(files *vfs.FS) bool {
	main, site := n.configFiles()
	sites, _ := files.ReadDir(nginxSiteDir) // a missing directory has no entries
	return len(sites) == 1 && isUnedited(files, nginxConfigFile, main) && isUnedited(files, nginxSiteFile, site)
}

// Files returns the files that the image needs.
func (n *Nginx) Files() []vfs.Entry {
	main, site := n.configFiles()
	types := "types {\n"
	for _, extension := range slices.Sorted(maps.Keys(contentTypes)) {
		types += "    " + contentTypes[extension] + " " + extension[1:] + ";\n"
	}
	owned := []vfs.Entry{
		{Path: nginxCacheDir, Mode: fs.ModeDir | 0o755},
		{Path: nginxconf.Prefix, Mode: fs.ModeDir | 0o755},
		{Path: nginxSiteDir, Mode: fs.ModeDir | 0o755},
		{Path: nginxConfigFile, Mode: 0o644, Data: []byte(main)},
		{Path: nginxSiteFile, Mode: 0o644, Data: []byte(site)},
		{Path: nginxconf.Prefix + "/mime.types", Mode: 0o644, Data: []byte(types + "}\n")},
	}
	// These exist so that including one is reported as not simulated, instead of stopping nginx.
	for _, name := range []string{"fastcgi_params", "scgi_params", "uwsgi_params", "fastcgi.conf"} {
		if protocol, isParams := strings.CutSuffix(name, "_params"); isParams || n.Alpine {
			line := strings.TrimSuffix(protocol, ".conf") + "_param QUERY_STRING $query_string;\n"
			owned = append(owned, vfs.Entry{Path: nginxconf.Prefix + "/" + name, Mode: 0o644, Data: []byte(line)})
		}
	}
	if n.Unprivileged {
		for i := range owned {
			owned[i].UID = nginxUser
			owned[i].Mode |= 0o020
		}
	}
	return append(owned,
		vfs.Entry{Path: nginxRoot + "/index.html", Mode: 0o644, Data: []byte(nginxPage)},
		vfs.Entry{Path: nginxRoot + "/50x.html", Mode: 0o644, Data: fmt.Appendf(nil, nginxErrorPage, "Error", "nginx")},
		vfs.Entry{Path: nginxAccessLog, Mode: fs.ModeSymlink | 0o777, Data: []byte("/dev/stdout")},
		vfs.Entry{Path: nginxErrorLog, Mode: fs.ModeSymlink | 0o777, Data: []byte("/dev/stderr")})
}

// Entrypoint is the entrypoint script of the official images. It executes its arguments as they are, and renders the
// templates first if they start with nginx.
func (n *Nginx) Entrypoint(p *kernel.Process) int {
	args := p.Args[1:]
	switch {
	case len(args) == 0:
		return 0
	case n.Alpine && len(args[0]) > 1 && args[0][0] == '-': // BusyBox's exec has options, unlike dash's
		p.Errorf("exec: illegal option %s", args[0][:2])
		return 2
	case args[0] == "nginx":
		if scripts, _ := p.FS().ReadDir("/docker-entrypoint.d"); len(scripts) > 0 {
			return p.UnknownSetting("nginx with scripts in /docker-entrypoint.d")
		}
		if err := renderNginxTemplates(p); err != nil {
			return p.Errorf("%v", err)
		}
	}
	return p.Exec(args)
}

func renderNginxTemplates(p *kernel.Process) error {
	from := p.Path(cmp.Or(p.Getenv("NGINX_ENVSUBST_TEMPLATE_DIR"), nginxconf.Prefix+"/templates"))
	to := p.Path(cmp.Or(p.Getenv("NGINX_ENVSUBST_OUTPUT_DIR"), nginxSiteDir))
	suffix := cmp.Or(p.Getenv("NGINX_ENVSUBST_TEMPLATE_SUFFIX"), ".template")
	entries, err := p.FS().ReadDir(from)
	hasDir := err == nil
	isWritable := p.FS().Access(to, vfs.MayWrite) == nil
	switch {
	case len(entries) == 0 && mayLack(p.FS(), from):
		p.UnknownSetting("the content of the volume with %s", from)
	case !hasDir || !hasTemplates(p.Getenv("NGINX_VERSION")):
		return nil
	case p.Getenv("NGINX_ENVSUBST_FILTER") != "":
		p.UnknownSetting("the variable NGINX_ENVSUBST_FILTER")
	case !isWritable:
		p.Printf("20-envsubst-on-templates.sh: ERROR: %s exists, but %s is not writable\n", from, to)
		return nil
	}
	for _, entry := range entries {
		template := path.Join(from, entry.Name())
		info, err := p.FS().Stat(template)
		name, isTemplate := strings.CutSuffix(entry.Name(), suffix)
		switch {
		case err != nil || strings.HasPrefix(entry.Name(), ".."): // a projected volume's own files
		case info.IsDir() || strings.HasSuffix(template, ".stream-template"):
			p.UnknownSetting("the nginx template %s", template)
		case isTemplate:
			if err := renderNginxTemplate(p, template, path.Join(to, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// hasTemplates reports whether the image of a version renders templates, which began with rebuilds of 1.18.
func hasTemplates(version string) bool {
	var major, minor int
	_, err := fmt.Sscanf(version, "%d.%d", &major, &minor)
	return err != nil || major > 1 || minor >= 18
}

// renderNginxTemplate replaces only the variables that are set, so that nginx's own stay.
func renderNginxTemplate(p *kernel.Process, template, output string) error {
	p.Printf("20-envsubst-on-templates.sh: Running envsubst on %s to %s\n", template, output)
	text, err := p.ReadFile(template)
	if err != nil {
		return fmt.Errorf("cannot open %s: %w", template, err)
	}
	isSet := func(name string) bool {
		return slices.ContainsFunc(p.Env, func(pair string) bool { return strings.HasPrefix(pair, name+"=") })
	}
	rendered := coreutils.SubstituteVariables(p, string(text), isSet)
	if err := p.FS().WriteFile(output, []byte(rendered), 0o644); err != nil {
		return fmt.Errorf("cannot create %s: %w", output, err)
	}
	return nil
}
