// Package controlplane implements the programs of the pods that --system-pods adds to kube-system.
//
// The API server, etcd, the scheduler and the controller manager are parts of the kuberow server. Their programs here
// act as switches: each checks its flags and files as upstream's would, and keeps the real component on for as long as
// it runs. The kubelet treats them like any other container, so restarts, probes and logs need no special case.
package controlplane

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/componentconfig"
	"kuberow/simulator/internal/images"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/vfs"
)

const encryptionFile = "/encryption.yaml" // in Plane.memory

// Plane is the control plane of one simulator. It is used only inside the kernel.
type Plane struct {
	// OpenData is called in etcd's process at each start, before etcd counts as running. It may block.
	OpenData func(p *kernel.Process, dataDir string) error
	// StoreFiles makes the node's files durable before etcd or the API server acts on them. It may block.
	StoreFiles func(p *kernel.Process) error
	// EtcdTools are further programs in etcd's image, by path.
	EtcdTools map[string]kernel.Program

	real       nodeos.Components
	memory     *vfs.FS
	name, node string // the name and address of the control plane's node
	components map[string]*component
	files      map[string][]byte       // the original manifests, certificates and kubeconfigs
	images     map[string]images.Image // those in use
}

type component struct {
	name     string
	port     uint16 // of its health checks
	memory   int64  // modelled
	image    string
	defaults map[string]string // the flags in its original manifest

	process *kernel.Process   // nil unless it is starting or running
	flags   map[string]string // nil unless it is running
	problem string            // its health, as last logged
}

// New returns a control plane without processes. memory is a stored volume, in which it keeps the encryption
// configuration that was last applied: the kubelet reads Secrets before any program runs, and even if none does.
func New(real nodeos.Components, ca []byte, memory *vfs.FS) (*Plane, error) {
	pl := &Plane{
		OpenData: findData, EtcdTools: map[string]kernel.Program{}, real: real, memory: memory,
		components: map[string]*component{}, images: map[string]images.Image{},
		files: map[string][]byte{nodeos.CAFile: ca}, StoreFiles: func(*kernel.Process) error { return nil },
	}
	for _, name := range []string{"etcd/ca.key", "etcd/healthcheck-client.crt", "etcd/healthcheck-client.key"} {
		pl.files[pkiDir+name] = Credential(name)
	}
	values := strings.NewReplacer(append([]string{"$TAG", nodeos.ImageTag}, real.Values()...)...)
	pl.name = values.Replace("$NAME")
	pl.node = values.Replace("$NODE")
	for _, c := range []*component{
		{name: nodeos.Etcd, port: 2381, memory: 40 << 20},
		{name: nodeos.APIServer, port: 6443, memory: 240 << 20},
		{name: nodeos.ControllerManager, port: 10257, memory: 50 << 20},
		{name: nodeos.Scheduler, port: 10259, memory: 20 << 20},
	} {
		manifest := values.Replace(embedded(c.name + ".yaml"))
		c.defaults = map[string]string{}
		pl.components[c.name] = c
		for line := range strings.SplitSeq(manifest, "\n") {
			if flag, ok := strings.CutPrefix(line, "    - --"); ok {
				name, value, _ := strings.Cut(flag, "=")
				c.defaults[name] = value
			} else if image, ok := strings.CutPrefix(line, "    image: "); ok {
				c.image = image
			}
		}
		pl.addFiles(c, manifest)
	}
	if config, _ := memory.ReadFile(encryptionFile); len(config) > 0 { // no file means no encryption
		return pl, real.Encrypt(config)
	}
	return pl, nil
}

func findData(p *kernel.Process, dataDir string) error {
	_, err := readFile(p, path.Join(dataDir, dataFile))
	return err
}

// IsComponent reports whether a container's command or image names a component, whatever its registry and tag.
// With a misspelled name, its flags still identify it.
func (pl *Plane) IsComponent(command []string, image string) bool {
	repository, _, _ := strings.Cut(path.Base(image), ":")
	for name, c := range pl.components {
		named := name == repository || len(command) > 0 && name == path.Base(command[0])
		if named || path.Dir(image) == path.Dir(c.image) && c.hasMostFlags(command) {
			return true
		}
	}
	return false
}

// Image returns the image of a component.
func (pl *Plane) Image(reference string) (images.Image, bool) {
	for _, c := range pl.components {
		if c.image != reference || pl.images[reference].Known {
			continue
		}
		run := func(p *kernel.Process) int { return pl.run(c, p) }
		programs := map[string]kernel.Program{"/usr/local/bin/" + c.name: run}
		if c.name == nodeos.Etcd {
			maps.Copy(programs, pl.EtcdTools)
		}
		pl.images[reference] = images.Custom(c.name, programs, c.name == nodeos.Etcd, c.memory)
	}
	image, ok := pl.images[reference]
	return image, ok
}

func (pl *Plane) run(c *component, p *kernel.Process) int {
	flags, err := componentconfig.ParseFlags(c.name, p.Args[1:])
	_, tag, _ := strings.Cut(c.image, ":")
	switch {
	case flags["h"]+flags["help"] != "":
		return p.NotSimulated("%s --help", c.name)
	case flags["version"] != "" && c.name == nodeos.Etcd:
		p.Printf("etcd Version: %s (simulated)\n", strings.TrimSuffix(tag, "-0"))
		return 0
	case flags["version"] != "":
		p.Printf("Kubernetes %s (simulated)\n", tag)
		return 0
	case err == nil:
		err = pl.start(c, p, flags)
	}
	if err != nil {
		return fail(p, err)
	}
	return p.Linger(kernel.Forever)
}

func fail(p *kernel.Process, err error) int {
	_, _ = fmt.Fprintf(p.Stderr(), "Error: %v\n", err) // to the container's log
	return 1
}

func (pl *Plane) start(c *component, p *kernel.Process, flags map[string]string) error {
	ignored, err := pl.checkFlags(c, p, flags)
	if err != nil {
		return err
	}
	if network.HostOf(p).Addr.String() != pl.node {
		return errors.New("this pod is not in the node's network, where the other components are; set hostNetwork")
	}
	ownPort := strconv.Itoa(int(c.port))
	if c.process != nil && cmp.Or(flags["secure-port"], ownPort) != ownPort {
		return fmt.Errorf("kuberow: a second %s is not simulated", c.name)
	}
	if c.process != nil {
		return fmt.Errorf("listen tcp :%d: bind: address already in use", c.port)
	}
	c.process = p
	c.problem = ""
	p.OnExit(func() {
		c.process = nil
		c.flags = nil
		pl.real.Exit(c.name)
	})
	if c.name == nodeos.Etcd || c.name == nodeos.APIServer {
		if err := pl.StoreFiles(p); err != nil {
			return err
		}
	}
	switch c.name {
	case nodeos.Etcd:
		err = pl.OpenData(p, flags["data-dir"])
	case nodeos.APIServer:
		if err := pl.dialEtcd(flags); err != nil {
			return err
		}
		if err := appendAudit(p, flags, nil); err != nil {
			return err
		}
		err = pl.encrypt(p, flags["encryption-provider-config"])
	}
	if err == nil {
		err = pl.serveHealth(c, flags)
	}
	if err != nil {
		return err
	}
	read := func(name string) ([]byte, error) { return readFile(p, name) }
	if err := pl.real.Start(c.name, nodeos.Run{Flags: flags, Ignored: ignored, ReadFile: read}); err != nil {
		return err
	}
	c.flags = flags
	if api := pl.components[nodeos.APIServer]; c.name == nodeos.Etcd && api.flags != nil {
		if err := pl.dialEtcd(api.flags); err != nil {
			api.process.Exit(fail(api.process, err))
		}
	}
	return nil
}

// dialEtcd fails if etcd runs at another address. While etcd is down, the API server waits for it.
func (pl *Plane) dialEtcd(flags map[string]string) error {
	servers := flags["etcd-servers"]
	if pl.components[nodeos.Etcd].flags == nil || slices.ContainsFunc(strings.Split(servers, ","), pl.EtcdListens) {
		return nil
	}
	return fmt.Errorf("error creating storage: connect to etcd at %s: connection refused", servers)
}

// EtcdFlag returns a flag of the running etcd, or "".
func (pl *Plane) EtcdFlag(name string) string { return pl.components[nodeos.Etcd].flags[name] }

// EtcdListens reports whether etcd is running and serves clients at a URL. The default scheme is https.
func (pl *Plane) EtcdListens(url string) bool {
	if !strings.Contains(url, "://") {
		url = "https://" + url
	}
	names := strings.NewReplacer("localhost", "127.0.0.1", "//"+pl.name+":", "//"+pl.node+":")
	url = names.Replace(strings.TrimSuffix(url, "/"))
	own := names.Replace(pl.EtcdFlag("listen-client-urls"))
	wildcard := strings.NewReplacer("127.0.0.1", "0.0.0.0", pl.node, "0.0.0.0").Replace(url)
	return slices.ContainsFunc(strings.Split(own, ","), func(u string) bool { return u == url || u == wildcard })
}

// encrypt applies the EncryptionConfiguration in a file, or none.
func (pl *Plane) encrypt(p *kernel.Process, file string) (err error) {
	var config []byte
	if file != "" {
		if config, err = readFile(p, file); err == nil && len(config) == 0 {
			err = errors.New(file + " is empty")
		}
	}
	if last, _ := pl.memory.ReadFile(encryptionFile); err != nil || bytes.Equal(config, last) {
		return err
	}
	if err := pl.real.Encrypt(config); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return pl.memory.WriteFile(encryptionFile, config, 0o600)
}

// serveHealth answers the probes in the manifest.
func (pl *Plane) serveHealth(c *component, flags map[string]string) error {
	port := c.port
	certificate := network.ClusterCertificate
	if c.name == nodeos.Etcd {
		certificate = network.NoCertificate
	} else if given, err := network.ParsePort(flags["secure-port"]); err == nil && c.name == nodeos.APIServer {
		port = given
	}
	return listen(c.process, port, certificate, func(r *network.Request) network.Response {
		switch err := pl.real.Health(c.name); {
		case !slices.Contains([]string{"/livez", "/readyz", "/healthz", "/health"}, r.URL.Path):
			return network.Text(http.StatusNotFound, "kuberow: only health checks are simulated on this port\n")
		case err != nil && r.URL.Path != "/livez":
			return network.Text(http.StatusInternalServerError, err.Error()+"\n")
		}
		return network.Text(http.StatusOK, "ok")
	})
}

func listen(p *kernel.Process, port uint16, certificate network.Certificate, handler network.Handler) error {
	server := &network.Server{Handler: handler}
	p.OnExit(server.Close)
	return (&network.Listener{Addr: network.AnyAddr(port), Certificate: certificate, Accept: server.Accept}).Listen(p)
}

// Sync passes each component's new log lines to log, and has its probes run again if its health has changed.
func (pl *Plane) Sync(log func(p *kernel.Process, text []byte)) {
	for _, name := range slices.Sorted(maps.Keys(pl.components)) {
		c := pl.components[name]
		problem := ""
		if c.flags == nil {
			continue
		}
		text := pl.real.TakeLog(name)
		if name == nodeos.APIServer {
			text = append(text, pl.syncAudit(c)...)
		}
		if err := pl.real.Health(name); err != nil {
			problem = "Not ready: " + err.Error()
		}
		if problem != c.problem {
			c.problem = problem
			text = append(text, cmp.Or(problem, "Ready")+"\n"...)
			network.HostOf(c.process).Changed()
		}
		if len(text) > 0 {
			log(c.process, text)
		}
	}
}
