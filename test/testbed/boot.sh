# Runs as process 1 of a new machine, in the test bed's directory: boot.sh NAME EXAMPLES PROGRAM...
# HIERARCHIES lists the mount options of each cgroup v1 hierarchy, and is empty for v2.
name=$1 examples=$2 shared=$PWD
shift 2
hostname "$name"
mkdir -p root
mount -t tmpfs -o mode=755 tmpfs root
cd root
mkdir -p dev/pts dev/shm etc proc root/examples run sys tmp usr var/lib var/log ".$shared"
chmod 1777 tmp dev/shm
ln -s ../run var/run

# Of the host's files, a machine sees only programs and their settings.
mount --bind -o ro /usr usr
for link in bin lib lib64 sbin; do ln -s usr/$link $link; done
for file in alternatives group ld.so.cache nsswitch.conf os-release passwd protocols services; do
	cp -a /etc/$file etc
done
config=/boot/config-$(uname -r) # for kubeadm, if the kernel has no /proc/config.gz
[ ! -e "$config" ] || install -D "$config" ".$config"
mount -t tmpfs -o mode=755 tmpfs usr/local/bin
for program; do
	touch "usr/local/bin/${program%%=*}"
	mount --bind -o ro "${program#*=}" "usr/local/bin/${program%%=*}"
done
# kubeadm's check of the system fails on cgroup v1, which the kubelet still supports with failCgroupV1: false.
install /dev/stdin usr/local/bin/kubeadm <<-END
	#!/bin/sh
	case "\$1 \$2" in
	*" phase") ;;
	"init "* | "join "*) set -- "\$@" ${HIERARCHIES:+--ignore-preflight-errors=SystemVerification} ;;
	esac
	exec upstream-kubeadm "\$@"
END
mount --bind -o ro "$examples" root/examples
mount --bind "$shared" ".$shared"
tr -d - </proc/sys/kernel/random/uuid >etc/machine-id

for device in null zero full random urandom tty fd stdin stdout stderr; do cp -a /dev/$device dev; done
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
ln -s null dev/kmsg

# Only the network settings belong to the machine. The kubelet insists on six global ones, so it is shown copies.
mount -t proc proc proc
mount --bind proc/sys proc/sys
mount --bind proc/sys/net proc/sys/net
mount -o remount,bind,ro proc/sys
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
	kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
	copy=$(mktemp -p run)
	echo "${setting#*=}" >"$copy"
	mount --bind "$copy" "proc/sys/${setting%=*}"
done
mount -t sysfs sysfs sys
mount -o remount,bind,ro sys

if [ "$HIERARCHIES" ]; then
	mount -t tmpfs tmpfs sys/fs/cgroup
	for options in $HIERARCHIES; do
		dir=sys/fs/cgroup/${options#name=}
		mkdir "$dir"
		case $options in name=*) options=none,$options ;; esac
		mount -t cgroup -o "$options" cgroup "$dir"
	done
else
	mount -t cgroup2 cgroup2 sys/fs/cgroup
	mkdir sys/fs/cgroup/init
	echo 1 >sys/fs/cgroup/init/cgroup.procs
	sed 's/[^ ]\+/+&/g' sys/fs/cgroup/cgroup.controllers >sys/fs/cgroup/cgroup.subtree_control
fi

pivot_root . tmp
umount -l /tmp
mount --make-rshared /
echo booted
while :; do sleep 86400 & wait; done
