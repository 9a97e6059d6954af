/**
 * What root does on a machine with systemd, as in docs/separate-administrators.md#the-service. These
 * are shell scripts, because the program may not be there yet. Their texts are fixed: every value
 * comes as an argument. Each can be repeated after a kill.
 */

import { OLD_SIGNER_SCRIPTS } from './old-signer-scripts.js';
import { CREDENTIAL_STATE, SECRET_SCRIPTS } from './secret-scripts.js';
import { PROGRAM, SERVICE, SERVICE_HOME, UNIT } from './service.js';

/** Each line of `onCall` in `authorized_keys` ends with this, and a name. */
export const ON_CALL_MARK = 'quorumsign-on-call:';
/** The file of the login, behind any link. */
const AUTHORIZED_KEYS = `login=\${SUDO_USER:-root}
    keys=$(readlink -m "$(getent passwd "$login" | cut -d: -f6)/.ssh/authorized_keys")`;

export const SCRIPTS = {
  /**
   * $1 names the wanted release. With $2 it reads the machine's fitness too, and $3 is a program that it
   * should have. Clones of an image share a machine id, and containers a boot id.
   */
  probe: `${CREDENTIAL_STATE}
    [ "$(id -u)" = 0 ] || { echo 'The login is not root. Log in as root, or set sudo: true' >&2; exit 1; }
    is() { if "$@" >/dev/null 2>&1; then echo true; else echo false; fi; }
    printf '{"id":"%s","linked":"%s","seconds":%s,"has":{"program":%s,"release":%s,"user":%s,"files":%s}' \\
      "$(cat /etc/machine-id /proc/sys/kernel/random/boot_id | sha256sum | cut -c1-32)" \\
      "$(readlink -f ${PROGRAM} | cut -d/ -f3)" "$(date +%s)" \\
      "$(is test -x ${PROGRAM})" "$(is test -x "/opt/$1/bin/quorumsign")" \\
      "$(is runuser -u ${SERVICE} -- test -w ${SERVICE_HOME})" \\
      "$(is test -e ${SERVICE_HOME}/store -o -e ${SERVICE_HOME}/shares)"
    if [ -n "$2" ]; then
      ${AUTHORIZED_KEYS}
      printf ',"logins":"%s"' "$(base64 -w0 "$keys" 2>/dev/null)"
      systemd=0
      [ ! -d /run/systemd/system ] || systemd=$(systemctl --version | sed -n '1s/^systemd \\([0-9]*\\).*/\\1/p')
      free=$(df -B1M --output=avail /opt | tr -dc 0-9)
      lacks=
      for each in tar gzip useradd runuser systemd-creds; do command -v $each >/dev/null || lacks="$lacks,\\"$each\\""; done
      [ -z "$(LD_PRELOAD=libatomic.so.1 uname 2>&1 >/dev/null)" ] || lacks="$lacks,\\"libatomic\\""
      printf ',"fitness":{"systemd":%d,"cpu":"%s","megabytes":%s,"lacks":[%s],"fetches":%s,"credential":"%s"}' \\
        "$systemd" "$(uname -m)" "\${free:-null}" "\${lacks#,}" \\
        "$(is test -x "\${3:-/bin/sh}")" "$(credential)"
    fi
    echo '}'`,

  install: installScript(SERVICE, SERVICE_HOME),

  ...SECRET_SCRIPTS,
  ...OLD_SIGNER_SCRIPTS,

  /** The input has all lines of `onCall`. Every other line stays, and the file is never seen half written. */
  'on-call': `${AUTHORIZED_KEYS}
    sshd -T -C "user=$login" | grep -Eq '^authorizedkeysfile.* (%h/)?.ssh/authorized_keys( |$)' ||
      { echo "Its sshd does not read $keys, so no key of onCall would work. Add that to AuthorizedKeysFile" >&2; exit 1; }
    [ -d "\${keys%/*}" ] || install -d -m 700 -o "$login" "\${keys%/*}"
    [ -e "$keys" ] || install -m 600 -o "$login" /dev/null "$keys"
    cp -a "$keys" "$keys.quorumsign"
    { grep -av ' ${ON_CALL_MARK}[^ ]*$' "$keys" || [ $? = 1 ]; cat; } >"$keys.quorumsign"
    sync "$keys.quorumsign"
    mv "$keys.quorumsign" "$keys"`,

  /**
   * $1 is start or restart. $2 names the release, and $3 is the Unix time at which it is too late; both
   * may be empty. A unit that the operator has edited stays.
   */
  activate: `
    if [ -n "$2" ]; then
      if [ ! -e ${UNIT} ] || cmp -s ${UNIT} /opt/quorumsign/${SERVICE}.service; then
        install -m 644 "/opt/$2/${SERVICE}.service" ${UNIT}.new
        mv ${UNIT}.new ${UNIT}
      fi
      ln -sfT "/opt/$2" /opt/quorumsign
      ln -sfT /opt/quorumsign/bin/quorumsign ${PROGRAM}
    fi
    systemctl daemon-reload
    systemctl -q enable ${SERVICE}
    if [ -n "$3" ] && [ "$(date +%s)" -ge "$3" ]; then
      echo 'Its turn to restart has passed, so it was not stopped. Run this again' >&2
      exit 1
    fi
    systemctl "$1" ${SERVICE}`,
} as const;

/** $1 names the release, whose archive is the input. Nothing that runs is touched. */
export function installScript(user: string, home: string): string {
  return `
    umask 022
    id ${user} >/dev/null 2>&1 || useradd -r -U -M -d ${home} -s /usr/sbin/nologin ${user}
    install -d -m 700 -o ${user} -g ${user} ${home}
    [ ! -e "/opt/$1" ] || exit 0
    work=$(mktemp -d /opt/.quorumsign.XXXXXX)
    trap 'rm -rf "$work"' EXIT
    tar -xzof - -C "$work"
    "$work/$1/bin/quorumsign" version
    sync -f "$work"
    mv -T "$work/$1" "/opt/$1"`;
}
