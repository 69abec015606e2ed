package coreutils

// otherApplets are the BusyBox programs that this package does not implement.
const otherApplets = `
[[ acpid add-shell addgroup adduser adjtimex ar arch arp arping ascii ash awk base32 bc beep blkdiscard blkid
blockdev bootchartd brctl bunzip2 bzcat bzip2 cal chat chattr chpasswd chpst chroot chrt chvt cksum comm conspy cpio
crc32 crond crontab cryptpw cttyhack dc deallocvt delgroup deluser depmod devmem dhcprelay diff dmesg dnsd
dnsdomainname dos2unix dpkg dpkg-deb dumpkmap dumpleases ed eject envdir envuidgid ether-wake expand factor
fakeidentd fallocate fatattr fbset fbsplash fdflush fdformat fdisk fgconsole findfs flock fold free freeramdisk fsck
fsck.minix fsfreeze fstrim fsync ftpd ftpget ftpput fuser getconf getfattr getopt getty gunzip gzip halt hd hdparm
hexedit hostid httpd hush hwclock i2cdetect i2cdump i2cget i2cset i2ctransfer ifconfig ifdown ifenslave
ifplugd ifup inetd init insmod install ionice iostat ip ipaddr ipcalc ipcrm ipcs iplink ipneigh iproute iprule
iptunnel kbd_mode klogd last less link linux32 linux64 linuxrc loadfont loadkmap logger login logname logread
losetup lpd lpq lpr lsattr lsmod lsof lspci lsscsi lsusb lzcat lzma lzop makedevs makemime man mdev mesg microcom
mim mkdosfs mke2fs mkfifo mkfs.ext2 mkfs.minix mkfs.vfat mknod mkpasswd mkswap modinfo modprobe more mountpoint
mpstat mt nameif nanddump nandwrite nbd-client nc netstat nice nl nmeter nologin nproc nsenter nslookup ntpd od
openvt partprobe passwd paste patch ping ping6 pipe_progress pivot_root pmap popmaildir poweroff powertop pscan
pstree pwdx raidautorun rdate rdev readahead readprofile reboot reformime remove-shell renice reset resize resume
rmmod route rpm rpm2cpio rtcwake run-init run-parts runlevel runsv runsvdir rx script scriptreplay seedrng sendmail
setarch setconsole setfattr setfont setkeycodes setlogcons setpriv setserial setsid setuidgid sh sha3sum showkey
shred slattach smemcap softlimit split ssl_client start-stop-daemon strings stty su sulogin sum sv svc svlogd svok
swapoff swapon switch_root sysctl syslogd taskset tc tcpsvd telnet telnetd tftp tftpd time top traceroute
traceroute6 tree truncate ts tsort ttysize tunctl ubirename udhcpc udhcpc6 udhcpd udpsvd uevent umount uncompress
unexpand unix2dos unlink unlzma unshare unxz unzip uptime users uudecode uuencode vconfig vi vlock volname w wall
watchdog wget who whois xxd xz xzcat zcat zcip`
