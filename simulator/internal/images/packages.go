package images

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/options"
	"kuberow/simulator/internal/vfs"
)

// Every image holds the implementations of all programs. Installing a package only creates the files that name them.

// bindLookup is the implementation of BIND's nslookup. Its directory is not part of the installed file's name.
const bindLookup = "bind/nslookup"

// The main programs of each package, separated by spaces. An image that has them has the package.
var (
	commonPackages = map[string]string{
		"bash": "bash", "ca-certificates": "", "coreutils": "", "curl": "curl", "grep": "grep", "iproute2": "ip",
		"iputils-ping": "ping", "net-tools": "netstat", "netcat-openbsd": "nc", "procps": procps, "psmisc": "killall",
		"sed": "sed", "tar": "tar", "wget": "wget",
	}
	aptPackages = map[string]string{
		"bind9-dnsutils": "dig " + bindLookup, "dnsutils": "dig " + bindLookup, "bsdextrautils": "hexdump",
		"netcat": "nc", "netcat-traditional": "nc", "redis-tools": "redis-cli",
	}
	apkPackages = map[string]string{
		"bind-tools": "dig " + bindLookup, "iputils": "ping", "procps-ng": procps, "redis": "redis-cli redis-server",
	}
)

// otherPrograms are the rest of what a package and its dependencies install, so that running one reports that it is
// not simulated. A name that begins with sbin/ is also in /usr/sbin.
var otherPrograms = map[string]string{
	"bash":            "bashbug rbash",
	"bind-tools":      bindPrograms,
	"bind9-dnsutils":  bindPrograms,
	"bsdextrautils":   "col colcrt colrm column hd look ul write",
	"ca-certificates": "c_rehash openssl sbin/update-ca-certificates",
	"coreutils": "b2sum basenc chcon dir dircolors fmt join numfmt pathchk pinky pr ptx runcon sha224sum " +
		"sha384sum sbin/chroot csplit stdbuf tsort unexpand users vdir",
	"dnsutils": bindPrograms,
	"gettext": "gettext gettextize msgattrib msgcat msgcmp msgcomm msgconv msgen msgexec msgfilter msgfmt msggrep " +
		"msginit msgmerge msgunfmt msguniq ngettext xgettext",
	"gettext-base": "gettext ngettext",
	"grep":         "egrep fgrep rgrep",
	"iproute2": "ctstat lnstat nstat rdma routel rtstat ss sbin/arpd sbin/bridge sbin/dcb sbin/devlink sbin/genl " +
		"sbin/ip sbin/rtacct sbin/rtmon sbin/tc sbin/tipc sbin/vdpa",
	"iputils":      "ping6 sbin/arping sbin/clockdiff sbin/tracepath sbin/tracepath6",
	"iputils-ping": "ping4 ping6",
	"less":         "lessecho lessfile lesskey lesspipe",
	"nano":         "rnano",
	"net-tools": "sbin/arp sbin/ifconfig sbin/ipmaddr sbin/iptunnel sbin/mii-tool sbin/nameif sbin/plipconfig " +
		"sbin/rarp sbin/route sbin/slattach",
	"netcat":             "netcat",
	"netcat-openbsd":     "nc.openbsd netcat",
	"netcat-traditional": "nc.traditional netcat",
	"openssh-client":     "sftp ssh-add ssh-agent ssh-copy-id ssh-keygen ssh-keyscan",
	"procps":             procpsPrograms,
	"procps-ng":          procpsPrograms,
	"psmisc":             "fuser peekfd prtstat pslog pstree",
	"redis":              redisPrograms + " redis-sentinel",
	"redis-tools":        redisPrograms,
	"sudo":               "sudoedit sudoreplay sbin/visudo",
	"tar":                "sbin/rmt-tar sbin/tarcat",
	"vim":                "ex view vim.basic vimdiff",
}

const (
	bindPrograms   = "delv dnstap-read host mdig nsupdate"
	procpsPrograms = "pidwait pmap pwdx skill slabtop snice tload w sbin/sysctl"
	redisPrograms  = "redis-benchmark redis-check-aof redis-check-rdb"
)

// debianOnly are those of otherPrograms that Alpine does not build, or puts in another package.
var debianOnly = strings.Fields(`bashbug nc.openbsd netcat openssl rbash rdma rgrep skill snice
	sbin/arpd sbin/dcb sbin/devlink sbin/rmt-tar sbin/tarcat sbin/tipc sbin/vdpa`)

// nodePackages are already installed in a node's shell.
var nodePackages = strings.Fields("bash-completion gawk gettext gettext-base jq less nano openssh-client sudo vim")

// aptIndex exists after apt-get update. The real images have no package lists either.
const aptIndex = "/var/lib/apt/lists/simulated"

func writeAptIndex(p *kernel.Process) error {
	if err := p.FS().MkdirAll(path.Dir(aptIndex), 0o755); err != nil {
		return err
	}
	return p.FS().WriteFile(aptIndex, nil, 0o644)
}

func apt(p *kernel.Process) int {
	const failure = 100
	o := options.Parse(p, p.Args[1:], "y|yes|assume-yes q|quiet no-install-recommends fix-missing")
	verb, names := packageCommand(p, o, "update", "install", "upgrade", "clean")
	_, noIndex := p.FS().Stat(aptIndex)
	err := checkWritableRoot(p)
	switch {
	case errors.Is(err, vfs.ErrAccess):
		err = fmt.Errorf("%w, are you root?", err)
	case err != nil:
	case verb == "update":
		err = writeAptIndex(p)
	case verb == "install":
		files := packageFiles(p, aptPackages, names)
		needsDownload := func(f packageFile) bool { return !f.present && !f.secondary }
		if i := slices.IndexFunc(files, needsDownload); i >= 0 && noIndex != nil {
			fmt.Fprintf(p.Stderr(), "E: Unable to locate package %s\n", files[i].owner)
			return failure
		}
		err = install(p, files)
	}
	if err != nil {
		fmt.Fprintf(p.Stderr(), "E: Could not write to the package database in /var/lib - %v\n", err)
		return failure
	}
	return reportNoDownload(p, names)
}

func apk(p *kernel.Process) int {
	const failure = 99
	o := options.Parse(p, p.Args[1:], "no-cache U|update-cache|update u|upgrade q|quiet no-progress")
	_, names := packageCommand(p, o, "update", "add", "upgrade")
	err := checkWritableRoot(p)
	if err == nil {
		err = install(p, packageFiles(p, apkPackages, names))
	}
	if err != nil {
		fmt.Fprintf(p.Stderr(), "ERROR: Failed to open apk database: %v\n", err)
		return failure
	}
	return reportNoDownload(p, names)
}

// packageCommand returns one of the verbs and its packages. Only install and add take any.
func packageCommand(p *kernel.Process, o *options.Options, verbs ...string) (verb string, names []string) {
	if len(o.Operands) > 0 {
		verb = o.Operands[0]
		names = o.Operands[1:]
	}
	takesPackages := verb == "install" || verb == "add"
	if !slices.Contains(verbs, verb) || len(names) > 0 && !takesPackages {
		p.NotSimulated("%s", strings.Join(p.Args, " "))
	}
	return verb, names
}

func checkWritableRoot(p *kernel.Process) error {
	if p.FS().User.UID != 0 {
		return vfs.ErrAccess
	}
	return p.FS().Access("/usr/bin", vfs.MayWrite)
}

type packageFile struct {
	path, program, owner string
	present              bool
	secondary            bool // one of otherPrograms
}

// packageFiles returns the files of the named packages. If one is unknown, it abandons the command.
func packageFiles(p *kernel.Process, own map[string]string, names []string) (files []packageFile) {
	known := maps.Clone(commonPackages)
	maps.Copy(known, own)
	for _, name := range names {
		programs, ok := known[name]
		p.Step(1)
		onNode := slices.Contains(nodePackages, name) && p.Simulates("kubectl")
		if !ok && !onNode {
			fmt.Fprintf(p.Stderr(), "kuberow: nothing was installed; these packages are available: %s\n",
				strings.Join(slices.Sorted(maps.Keys(known)), " "))
			p.NotSimulated("the package %s", name)
		}
		for program := range strings.FieldsSeq(programs) {
			file := "/usr/bin/" + path.Base(program)
			present := p.FS().CheckExecutable(file) == nil
			files = append(files, packageFile{path: file, program: program, owner: name, present: present})
		}
		files = append(files, missingSecondaryFiles(p, name)...)
	}
	return files
}

// missingSecondaryFiles leaves out the files that exist, which may be the image's own version of a program.
func missingSecondaryFiles(p *kernel.Process, name string) (files []packageFile) {
	for entry := range strings.FieldsSeq(otherPrograms[name]) {
		if p.Name() == "apk" && slices.Contains(debianOnly, entry) {
			continue
		}
		program, forRoot := strings.CutPrefix(entry, "sbin/")
		paths := []string{"/usr/bin/" + program} // which is also /sbin
		if forRoot {
			paths = append(paths, "/usr/sbin/"+program)
		}
		for _, file := range paths {
			if _, err := p.FS().Lstat(file); err != nil {
				files = append(files, packageFile{path: file, program: program, owner: name, secondary: true})
			}
		}
	}
	return files
}

func install(p *kernel.Process, files []packageFile) error {
	for _, f := range files {
		if err := p.FS().WriteFile(f.path, kernel.Executable(f.program), 0o755); err != nil {
			return err
		}
	}
	return nil
}

func reportNoDownload(p *kernel.Process, names []string) int {
	if len(names) == 0 {
		p.Printf("Packages provide kuberow's simulated programs; nothing was downloaded\n")
	} else {
		p.Printf("Installed simulated versions of %s; nothing was downloaded\n", strings.Join(names, ", "))
	}
	return 0
}
