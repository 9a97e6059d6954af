#!/usr/bin/env bash
# host.sh DIRECTORY PROGRAMS NAME: the first process of a test host, which becomes systemd.
# The host sees this machine's /usr below a layer of its own, and writes only to DIRECTORY. systemd
# gets none of Debian's units and cannot write to /proc/sys or /sys, so it sets nothing in the kernel.
set -euo pipefail
directory=$1 programs=$2
hostname "$3"
root=$directory/root
mkdir -p "$directory"/{upper,work} "$root"/{usr,proc,sys,dev,run,tmp,opt,root,var/lib,var/tmp,var/log,old}
mount --bind "$root" "$root"
cd "$root"
chmod 1777 tmp var/tmp
for name in bin sbin lib lib64; do ln -s "usr/$name" "$name"; done
mount -t overlay -o "lowerdir=$programs/usr:/usr,upperdir=$directory/upper,workdir=$directory/work" overlay usr
for name in system system-generators; do mount -t tmpfs -o mode=755 none "usr/lib/systemd/$name"; done
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 none run
mount -t tmpfs -o mode=755 none dev
cp -a /dev/{null,zero,full,random,urandom,tty} dev/
mkdir dev/pts dev/shm
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
ln -s /var/log/console dev/console
touch var/log/console
pivot_root . old
umount -l /old
mount --make-rshared /
exec env -i container=quorumsign-test /usr/bin/setpriv --bounding-set=-sys_time,-sys_module,-sys_boot,-sys_rawio,-syslog \
  /usr/lib/systemd/systemd --unit=multi-user.target --log-target=console
