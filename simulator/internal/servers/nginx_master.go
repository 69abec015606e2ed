package servers

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"path"
	"slices"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/nginxconf"
	"kuberow/simulator/internal/vfs"
)

// nginxMaster is a running nginx.
type nginxMaster struct {
	*kernel.Process
	image         *Nginx
	file, globals string // from the command line

	site      *nginxSite
	worker    *kernel.Process
	listeners []*network.Listener
	logs      map[string]*kernel.File // they stay open across reloads
}

// nginxSite is a configuration with the addresses that its hosts had when it was loaded.
type nginxSite struct {
	*nginxconf.Config
	hosts   map[string][]netip.Addr      // without those outside the cluster
	turns   map[*nginxconf.Directive]int // of each group's round robin, by its first server
	unknown string                       // the first part that is not simulated
}

func (s *nginxSite) reportUnknown(p *kernel.Process) {
	if s.unknown != "" {
		network.StartDespite(p, s.unknown)
	}
}

func outsideHost(u nginxconf.Upstream) string {
	return "the host outside the cluster that nginx names in " + u.At.Position()
}

func (s *nginxSite) pidFile() string { return nginxconf.Absolute(s.Main.Value("pid", nginxPIDFile)) }

// workerUser returns the user to which a master that runs as root switches its workers.
func (s *nginxSite) workerUser() int {
	return map[string]int{"root": 0, "www-data": 33, "nginx": nginxUser}[s.Main.Value("user", "nginx")]
}

// load reads the configuration and resolves its hosts. p is the running process.
func (m *nginxMaster) load(p *kernel.Process) (*nginxSite, error) {
	config, err := m.readConfig(p)
	if err != nil {
		return nil, err
	}
	site := &nginxSite{Config: config}
	if config.Unsupported != nil {
		site.unknown = config.Unsupported.What
	}
	if len(config.Upstreams) > 0 {
		site.hosts = map[string][]netip.Addr{}
		site.turns = map[*nginxconf.Directive]int{}
	}
	for _, u := range config.Upstreams {
		if site.hosts[u.Host] != nil {
			continue
		}
		site.hosts[u.Host], err = network.NewResolver(p).Resolve(u.Host)
		if errors.Is(err, network.ErrOutsideName) || errors.Is(err, network.ErrNameServer) {
			site.unknown = cmp.Or(site.unknown, outsideHost(u))
			continue
		}
		if err != nil {
			name := u.Host
			if u.At.Name == "server" {
				name = u.At.Args[0]
			}
			return nil, &nginxconf.Error{Message: fmt.Sprintf("host not found in upstream %q", name), At: u.At}
		}
	}
	return site, nil
}

func (m *nginxMaster) serve(p *kernel.Process, site *nginxSite) int {
	m.Process = p
	if err := m.apply(p, site); err != nil {
		return p.Errorf("[emerg] %v", err)
	}
	m.log("notice", nginxVersion(p))
	m.log("notice", "start worker processes")
	p.Args = append([]string{"nginx: master process"}, p.Args...)
	m.replaceWorker()
	p.OnExit(func() { m.worker.Exit(0) })
	p.Handle(kernel.SIGHUP, func() { // a handler must not block, as resolving a host may
		p.Fork(m.reload).Args = []string{"nginx: reloading"}
	})
	return runWithPIDFile(p, kernel.SIGQUIT, func() string { return m.site.pidFile() })
}

// reload switches to the current files. After an error, the earlier configuration stays in use.
func (m *nginxMaster) reload(p *kernel.Process) int {
	m.log("notice", "reconfiguring")
	site, err := m.load(p)
	if _, exited := m.Result(); exited {
		return 0
	}
	if err == nil {
		site.reportUnknown(p)
		err = m.apply(p, site)
	}
	if err != nil {
		m.log("emerg", err.Error())
		return 1
	}
	m.replaceWorker()
	return 0
}

// apply starts serving a site.
func (m *nginxMaster) apply(p *kernel.Process, site *nginxSite) error {
	if err := m.prepare(p, site); err != nil {
		return err
	}
	requireWorkerSwitch(p)
	var err error
	for _, addr := range site.Sockets() {
		if err = m.listen(addr); err != nil {
			break
		}
	}
	if err == nil {
		err = m.movePIDFile(site.pidFile())
	}
	if err == nil {
		m.site = site
	}
	if m.site != nil {
		m.updateListeners()
		network.HostOf(p).Changed()
	}
	return err
}

// movePIDFile writes the PID file at the start, and when a reload changes its name.
func (m *nginxMaster) movePIDFile(name string) error {
	if m.site != nil && m.site.pidFile() == name {
		return nil
	}
	if err := writePIDFile(m.Process, name); err != nil {
		return nginxFailure("open", name, err)
	}
	if m.site != nil {
		_ = m.FS().Remove(m.site.pidFile()) // nginx continues anyway
	}
	return nil
}

func (m *nginxMaster) listen(addr netip.AddrPort) error {
	if slices.ContainsFunc(m.listeners, func(l *network.Listener) bool { return l.Addr == addr }) {
		return nil
	}
	l := &network.Listener{Addr: addr}
	if err := listenHTTP(m.Process, l, &network.Server{Handler: m.handle}); err != nil {
		return fmt.Errorf("bind() to %s failed (%d: %w)", addr, errno(err), err)
	}
	m.listeners = append(m.listeners, l)
	return nil
}

// updateListeners closes those that the site does not use, and tells the others what they lack.
func (m *nginxMaster) updateListeners() {
	sockets := m.site.Sockets()
	m.listeners = slices.DeleteFunc(m.listeners, func(l *network.Listener) bool {
		unused := !slices.Contains(sockets, l.Addr)
		if unused {
			l.Close()
		}
		return unused
	})
	for _, l := range m.listeners {
		l.MayPassGRPC = m.site.MayPassGRPC
		l.MaySpeakHTTP2 = m.site.MaySpeakHTTP2
		l.Unknown = ""
		if unsupported := m.site.UnsupportedOn(l.Addr.Port()); unsupported != nil {
			l.Unknown = unsupported.What
		}
	}
}

// prepare opens the logs, and checks that nginx could create its temporary directories.
func (m *nginxMaster) prepare(p *kernel.Process, site *nginxSite) error {
	files := p.FS()
	for _, dir := range site.tempDirs() {
		info, err := files.Stat(dir)
		if err != nil {
			err = files.Access(path.Dir(dir), vfs.MayWrite)
		}
		if err != nil {
			return nginxFailure("mkdir", dir, err)
		}
		if owner := site.workerUser(); files.User.UID == 0 && info.UID != owner && !files.User.Can(vfs.CapChown) {
			return fmt.Errorf("chown(%q, %d) failed (1: %w)", dir, owner, vfs.ErrNotPermitted)
		}
	}
	for _, name := range site.logFiles() {
		if err := m.openLog(p, name); err != nil {
			return nginxFailure("open", name, err)
		}
	}
	return nil
}

// tempDirs returns the directories in the order in which nginx creates them.
func (s *nginxSite) tempDirs() (dirs []string) {
	if s.Main.Own("http") == nil {
		return nil
	}
	for _, d := range s.TempDirs {
		dirs = append(dirs, path.Clean(nginxconf.Absolute(d.Args[0])))
	}
	for _, module := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		if s.HTTP.Own(module+"_temp_path") == nil && len(s.Servers) > 0 {
			dirs = append(dirs, nginxCacheDir+"/"+strings.TrimSuffix(module, "_body")+"_temp")
		}
	}
	return dirs
}

var defaultNginxLogs = map[string][]*nginxconf.Directive{
	"access_log": {{Name: "access_log", Args: []string{nginxAccessLog}}},
	"error_log":  {{Name: "error_log", Args: []string{nginxErrorLog}}},
}

// nginxLogs returns the access_log or error_log directives that apply in a block.
func nginxLogs(b *nginxconf.Block, name string) []*nginxconf.Directive {
	if found := b.Inherited(name); found != nil {
		return found
	}
	return defaultNginxLogs[name]
}

func (s *nginxSite) logFiles() []string {
	names := slices.Clone(s.Logs)
	if s.Main.Own("error_log") == nil {
		names = append(names, nginxErrorLog)
	}
	if slices.ContainsFunc(s.Servers, func(s *nginxconf.Server) bool { return s.Inherited("access_log") == nil }) {
		names = append(names, nginxAccessLog)
	}
	return names
}

// openLog opens a link to a standard stream, or a real file.
func (m *nginxMaster) openLog(p *kernel.Process, name string) error {
	if m.logs[name] != nil {
		return nil
	}
	file, err := p.Open(name, vfs.Extend)
	if err != nil {
		return err
	}
	if m.logs == nil {
		m.logs = map[string]*kernel.File{}
	}
	m.logs[name] = file
	m.OnExit(func() { file.Close() })
	return nil
}

// errorLogs returns the files that receive a block's messages of a level.
func (m *nginxMaster) errorLogs(b *nginxconf.Block, level string) (files []io.Writer) {
	for _, d := range nginxLogs(b, "error_log") {
		// A log that is not simulated, such as syslog, is not open.
		if file := m.logs[nginxconf.LogFile(d)]; file != nil && nginxconf.Logs(d, level) {
			files = append(files, file)
		}
	}
	return files
}

func (m *nginxMaster) logLine(level, message string) string {
	return logLine(m.Process, "[%s] %d#%[2]d: %s", level, m.PID, message)
}

func (m *nginxMaster) log(level, message string) {
	for _, file := range m.errorLogs(m.site.Main, level) {
		fmt.Fprint(file, m.logLine(level, message))
	}
}

// replaceWorker starts a new worker. It only appears in process listings: the master serves the requests.
func (m *nginxMaster) replaceWorker() {
	if m.worker != nil {
		m.worker.Exit(0)
	}
	m.worker = m.Fork(func(p *kernel.Process) int { return p.Linger(kernel.Forever) })
	m.worker.Args = []string{"nginx: worker process"}
	m.worker.Root = m.workerFiles()
	m.worker.Handle(kernel.SIGTERM, m.replaceWorker)
	for fd := range kernel.MaxFiles {
		m.worker.SetFile(fd, nil)
	}
}

func (m *nginxMaster) workerFiles() *vfs.FS { return asWorker(m.FS(), m.site.workerUser()) }
