#!/bin/sh
# The first process of a row's namespaces: `first-process.sh DIRECTORY COMMAND...`. When it ends, the
# kernel ends the row's processes, and frees its mounts, loop devices and networks. But no signal ends a
# process that waits for a frozen file system. So this thaws the disks, however the command has ended.

directory=$1
shift
# In memory, so that the machine's own disk delays no node and no log.
export TMPDIR="$directory/work"
mkdir "$TMPDIR" && mount -t tmpfs row "$TMPDIR" && ip link set lo up || exit
"$@"
status=$?
for disk in "$TMPDIR"/*.disk; do
  # It fails for a disk that is not frozen. The lock waits for a freeze that is under way.
  flock "$disk.lock" fsfreeze --unfreeze "$disk" 2>/dev/null
done
cp "$TMPDIR"/quorumsign-*/*.log "$directory"
for disk in "$TMPDIR"/*.disk; do
  [ ! -d "$disk/home/audit" ] || cp -r "$disk/home/audit" "$directory/$(basename "$disk" .disk).audit"
done
exit $status
