package images

import (
	"io/fs"
	"slices"
	"strings"

	"kuberow/simulator/internal/coreutils"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// base is an image's operating system. nil means none: the image has no shell.
type base struct {
	applets   bool   // it has BusyBox's programs
	tools     string // other programs, implemented or not
	without   string // an applet that is left out
	osRelease string // empty for BusyBox, which is not a distribution
	rootShell string
}

var (
	busybox = &base{applets: true, tools: "busybox", rootShell: "/bin/sh"}
	alpine  = &base{
		applets: true, tools: "busybox apk getconf getent iconv ldd", without: "httpd", rootShell: "/bin/sh",
		osRelease: "NAME=\"Alpine Linux\"\nID=alpine\nPRETTY_NAME=\"Alpine Linux (simulated)\"\n",
	}
	debian = &base{
		tools: debianTools, rootShell: "/bin/bash",
		osRelease: "PRETTY_NAME=\"Debian GNU/Linux (simulated)\"\nNAME=\"Debian GNU/Linux\"\nID=debian\n",
	}
	ubuntu = &base{
		tools: debianTools + " " + procps, rootShell: "/bin/bash",
		osRelease: "PRETTY_NAME=\"Ubuntu (simulated)\"\nNAME=\"Ubuntu\"\nID=ubuntu\nID_LIKE=debian\n",
	}
)

const (
	debianTools = `[ adduser apt apt-cache apt-get arch awk base32 base64 basename bash cat chgrp chmod chown chroot
		cksum clear cmp comm cp csplit cut dash date dd df diff dir dirname dmesg dpkg du echo egrep env expand expr
		factor fallocate false fgrep find findmnt flock fmt fold getconf getent getopt grep groupadd groups gunzip gzip
		head hostid hostname iconv id install join ldd link ln locale logger logname ls lsblk lscpu md5sum mkdir mkfifo
		mknod mktemp more mount mountpoint mv nice nl nohup nproc nsenter numfmt od passwd paste perl printenv printf
		pwd readlink realpath reset rev rm rmdir sed seq service setsid sh sha1sum sha256sum sha512sum shred shuf sleep
		sort split stat stdbuf stty su sum sync tac tail tar taskset tee test timeout touch tput tr true truncate tty
		umount uname uniq unlink unshare useradd usermod wc whereis which who whoami xargs yes zcat`
	procps = "free kill pgrep pidof pkill ps sysctl top uptime vmstat watch"

	systemUsers = `daemon:x:1:1:daemon:/usr/sbin:/bin/false
bin:x:2:2:bin:/bin:/bin/false
sys:x:3:3:sys:/dev:/bin/false
sync:x:4:100:sync:/bin:/bin/sync
mail:x:8:8:mail:/var/spool/mail:/bin/false
www-data:x:33:33:www-data:/var/www:/bin/false
operator:x:37:37:Operator:/var:/bin/false
nobody:x:65534:65534:nobody:/home:/bin/false
`
	systemGroups = "root:x:0:\ndaemon:x:1:\nbin:x:2:\nsys:x:3:\nmail:x:8:\nwww-data:x:33:\noperator:x:37:\n" +
		"users:x:100:\nnobody:x:65534:\n"
)

// entries returns the files of the operating system. user is an additional line for /etc/passwd, or empty.
func (b *base) entries(user string) []vfs.Entry {
	if b == nil {
		return nil
	}
	names := strings.Fields(b.tools)
	if b.applets {
		names = append(names, coreutils.Applets()...)
		names = slices.DeleteFunc(names, func(name string) bool { return name == b.without })
	}
	common := slices.Concat(b.accounts(user), directories(0o755, "/home /lib /usr/sbin"),
		directories(0o700, "/root"), directories(fs.ModeSticky|0o777, "/tmp"))
	if b.osRelease == "" {
		return slices.Concat(common, binaries("/bin", names), directories(0o755, "/var/spool /var/www"),
			[]vfs.Entry{kernel.Binary("/usr/bin/env")})
	}
	return slices.Concat(common, binaries("/usr/bin", names), directories(fs.ModeSticky|0o777, "/var/tmp"),
		directories(0o755, "/media /mnt /opt /run /srv /usr/local/bin /usr/share /var/cache /var/lib /var/log"),
		[]vfs.Entry{
			link("/bin", "usr/bin"), link("/sbin", "usr/bin"), link("/var/run", "/run"),
			textFile("/etc/os-release", b.osRelease),
		})
}

func (b *base) accounts(user string) []vfs.Entry {
	users := "root:x:0:0:root:/root:" + b.rootShell + "\n" + systemUsers
	groups := systemGroups
	if user != "" {
		fields := strings.Split(user, ":")
		users = users + user + "\n"
		groups = groups + fields[0] + ":x:" + fields[3] + ":\n"
	}
	return []vfs.Entry{
		textFile("/etc/passwd", users), textFile("/etc/group", groups),
		{Path: "/etc/shadow", Mode: 0o600, Data: []byte("root:*:::::::\n")},
	}
}
