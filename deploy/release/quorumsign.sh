#!/bin/sh
# Starts Quorumsign with the Node of this folder. If it has none, with the first one in the PATH.
file=$0
# The command may be a link to this file.
if [ -h "$file" ]; then file=$(readlink -f "$file"); fi
folder=${file%/*}/..
# The launcher names the options of Node, and takes `node` from the PATH.
PATH=$folder/node:$PATH
if [ ! -e "$folder/node/node" ]; then
  if ! command -v node >/dev/null; then
    echo 'quorumsign: there is no Node.js in the PATH, and 26 or newer is needed. This directory has no Node of its own: install one' >&2
    exit 2
  fi
# On another platform the shell would only say "not found" of a file that is there.
elif ! reason=$(NODE_OPTIONS='' "$folder/node/node" --version 2>&1); then
  printf '%s\n' "quorumsign: the Node.js of this archive does not run on this machine ($reason). It needs Linux with glibc 2.28 or newer and libatomic, on the CPU that the archive is named for. On Alpine (musl), use the container image." >&2
  exit 2
fi
exec "$folder/program/packages/cli/bin/quorumsign.js" "$@"
