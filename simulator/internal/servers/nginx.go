package servers

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/nginxconf"
	"kuberow/simulator/internal/options"
	"kuberow/simulator/internal/vfs"
)

// Nginx is the nginx of one image. The variable NGINX_VERSION holds its version.
type Nginx struct {
	Alpine       bool
	Unprivileged bool
	// Unofficial means that the real image has other files, so only its default configuration is simulated.
	Unofficial bool

	// last lets the replicas of a workload share one configuration.
	last atomic.Pointer[nginxconf.Config]
}

// Run is the program nginx.
func (n *Nginx) Run(p *kernel.Process) int {
	o := options.Parse(p, p.Args[1:], options.Settings+"v t T g= s= c=")
	requireNoArguments(p, o.Operands)
	if o.Has("v") {
		fmt.Fprintf(p.Stderr(), "nginx version: %s\n", nginxVersion(p))
		return 0
	}
	m := &nginxMaster{image: n, file: nginxconf.Absolute(o.String("c", nginxConfigFile)), globals: o.String("g", "")}
	site, err := m.load(p)
	switch {
	case o.Has("t", "T") && err == nil && site.unknown != "":
		return p.UnknownSetting("%s", site.unknown)
	case o.Has("t", "T"):
		return m.test(p, site, err, o.Has("T"))
	case err != nil:
		return p.Errorf("[emerg] %v", err)
	}
	site.reportUnknown(p)
	if o.Has("s") {
		return signalNginx(p, site, o.String("s", ""))
	}
	serve := func(p *kernel.Process) int { return m.serve(p, site) }
	if site.Main.Value("daemon", "on") == "on" {
		return daemonize(p, serve)
	}
	return serve(p)
}

func nginxVersion(p *kernel.Process) string { return path.Join("nginx", p.Getenv("NGINX_VERSION")) }

// test is nginx -t, after loading has returned site and err.
func (m *nginxMaster) test(p *kernel.Process, site *nginxSite, err error, printFiles bool) int {
	if err == nil {
		p.Errorf("the configuration file %s syntax is ok", m.file)
		m.Process = p
		err = m.prepare(p, site)
	}
	if err == nil {
		err = testPIDFile(p, site.pidFile())
	}
	if err != nil {
		p.Errorf("[emerg] %v", err)
		return p.Errorf("configuration file %s test failed", m.file)
	}
	p.Errorf("configuration file %s test is successful", m.file)
	if printFiles {
		p.Printf("%s", site.Text)
	}
	return 0
}

// testPIDFile leaves an empty file if there was none, as nginx -t does.
func testPIDFile(p *kernel.Process, name string) error {
	file, err := p.Open(name, vfs.Write|vfs.Create)
	if err != nil {
		return nginxFailure("open", name, err)
	}
	return file.Close()
}

var nginxSignals = map[string]kernel.Signal{"stop": kernel.SIGTERM, "quit": kernel.SIGQUIT, "reload": kernel.SIGHUP}

// signalNginx is nginx -s.
func signalNginx(p *kernel.Process, site *nginxSite, name string) int {
	signal, ok := nginxSignals[name]
	if !ok {
		return p.NotSimulated("nginx -s %s", name)
	}
	logf(p, "[notice] %d#%[1]d: signal process started", p.PID)
	data, err := p.ReadFile(site.pidFile())
	if err != nil {
		return p.Errorf("[error] %v", nginxFailure("open", site.pidFile(), err))
	}
	text := strings.TrimRight(string(data), "\r\n")
	pid, err := strconv.Atoi(text)
	if err != nil {
		return p.Errorf("[error] invalid PID number %.40q in %q", text, site.pidFile())
	}
	for _, master := range p.Container.Processes() {
		if master.PID == pid {
			p.OnExit(func() { master.Signal(signal) }) // otherwise the container's end would kill this command
			return 0
		}
	}
	return p.Errorf("[alert] kill(%d, %d) failed (3: No such process)", pid, signal)
}

// readConfig abandons p's command if not even the configuration's ports are known.
func (m *nginxMaster) readConfig(p *kernel.Process) (*nginxconf.Config, error) {
	if m.image.Unofficial && (m.file != nginxConfigFile || !m.image.hasDefaultConfig(p.FS())) {
		p.UnknownSetting("a custom configuration for this build of nginx")
	}
	isRoot := p.FS().User.UID == 0
	command := nginxconf.Command{File: m.file, Globals: m.globals, DefaultPort: 8000}
	if isRoot {
		command.DefaultPort = 80
	}
	files := &nginxFiles{FS: p.FS()}
	config, err := m.image.load(command, files)
	files.TakeWork() // it depends on the last configuration, and the limits of a load bound it
	p.Step(files.bytes / nginxBytesPerStep)
	if unsupported, ok := errors.AsType[*nginxconf.UnsupportedError](err); ok {
		p.UnknownSetting("%s", unsupported.What)
	}
	if err != nil {
		return nil, err
	}
	if isRoot && m.image.Alpine && config.Main.Value("user", "") == "www-data" {
		return nil, &nginxconf.Error{Message: `getpwnam("www-data") failed`, At: config.Main.Own("user")[0]}
	}
	return config, nil
}

// load reuses the last configuration if it can. All clusters of this process share that one, so files must count the
// same bytes either way.
func (n *Nginx) load(command nginxconf.Command, files *nginxFiles) (*nginxconf.Config, error) {
	o := nginxconf.Options{Command: command, Files: files, HasVariable: hasNginxVariable}
	if last := n.last.Load(); last != nil && last.IsCurrent(o) {
		return last, nil
	}
	files.bytes = 0
	config, err := nginxconf.Load(o)
	if err == nil {
		n.last.Store(config)
	}
	return config, err
}

// nginxBytesPerStep is large enough for the default configuration to be free.
const nginxBytesPerStep = 2 * kernel.BytesPerStep

// nginxFiles reads a configuration from a container's files.
type nginxFiles struct {
	*vfs.FS
	bytes int // that were read
}

func (f *nginxFiles) Read(name string) (string, error) {
	info, err := f.Stat(name)
	var data []byte
	switch {
	case err != nil:
	case info.IsDir():
		err = vfs.ErrIsDir
	case !info.Mode().IsRegular():
		return "", &nginxconf.UnsupportedError{What: "an nginx configuration from a device"}
	default:
		data, err = f.Peek(name, nginxconf.MaxBytes+1)
	}
	f.bytes += len(data)
	switch {
	case err == nil:
		return string(data), nil
	case !errors.Is(err, fs.ErrPermission) && mayLack(f.FS, name):
		return "", missingVolumeContent(name)
	case errors.Is(err, vfs.ErrIsDir):
		return "", nginxFailure("pread", name, err)
	}
	return "", nginxFailure("open", name, err)
}

func (f *nginxFiles) Match(dir, pattern string) (names []string, err error) {
	entries, _ := f.ReadDir(dir) // as for glob(3), a directory that cannot be read has no matches
	for _, entry := range entries {
		matches, _ := path.Match(pattern, entry.Name()) // the pattern has no brackets
		if matches && !strings.HasPrefix(entry.Name(), ".") {
			names = append(names, dir+entry.Name())
		}
	}
	if names == nil && mayLack(f.FS, dir) {
		return nil, missingVolumeContent(dir + pattern)
	}
	return names, nil
}

// mayLack reports whether a path is in a volume whose real content is unknown, such as a hostPath.
func mayLack(files *vfs.FS, name string) bool {
	return slices.ContainsFunc(files.Mounts(), func(m vfs.Mount) bool {
		return m.Partial && vfs.Within(path.Clean(name), m.Path)
	})
}

func missingVolumeContent(name string) error {
	return &nginxconf.UnsupportedError{What: "the content of the volume with " + name}
}

// nginxFailure words the error of a system call as nginx does.
func nginxFailure(call, name string, err error) error {
	return fmt.Errorf("%s() %q failed (%d: %w)", call, name, errno(err), err)
}
