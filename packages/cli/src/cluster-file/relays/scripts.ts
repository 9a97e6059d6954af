/**
 * What root does on a relay's machine, by the rules of `machines/scripts.ts`. In each script, $1 names the
 * wanted release, or is empty. Only the relay's user touches its home, so no link in there can mislead root.
 */

import { SERVICE_FILES } from '@quorumsign/relay/config';
import { installScript } from '../machines/scripts.js';

const SERVICE = 'quorumsign-relay';
const HOME = `/var/lib/${SERVICE}`;
const CONFIG = SERVICE_FILES.config;
const LINK = `/opt/${SERVICE}`;
const UNIT = `/etc/systemd/system/${SERVICE}.service`;
/** The unit writes it at each start. */
const IDENTITY_SUM = `/run/${SERVICE}/identity.sum`;
/** It is missing while no relay runs, and with an operator's own unit that has no RuntimeDirectory. */
const LOADED = SERVICE_FILES.loaded;
/** For a start or a reload. Two of them, and two stops, fit into the time that a command has. */
const LISTEN_SECONDS_MAX = 20;

/** A relay need not have `http`, and a machine need not have `ss`. So its ports are read from /proc, where 0A is LISTEN. */
const SHARED = `
    cd /
    linked=$(readlink ${LINK} || true)
    release=/opt/$1
    [ -n "$1" ] && [ -d "$release" ] || release=\${linked:-${LINK}}
    own() { runuser -u ${SERVICE} -- "$@"; }
    relay() { own "$release/bin/quorumsign" relay "$@" --home ${HOME}; }
    main() { echo "/proc/$(systemctl show -p MainPID --value ${SERVICE} 2>/dev/null | grep . || echo 0)"; }
    ports() {
      process=$(main)
      sockets=$(readlink "$process"/fd/* 2>/dev/null || true)
      grep -hs ' 0A ' "$process/net/tcp" "$process/net/tcp6" | while read -r _ at _ _ _ _ _ _ _ inode _; do
        case $sockets in *"socket:[$inode]"*) echo $((0x\${at#*:})) ;; esac
      done | sort -nu | paste -sd, -
    }`;

export const RELAY_SCRIPTS = {
  'relay-probe': `${SHARED}
    id= stale=false
    if [ -d "$release" ] && own test -e ${HOME}/identity 2>/dev/null; then id=$(relay id); fi
    [ ! -s ${IDENTITY_SUM} ] || own sha256sum -c ${IDENTITY_SUM} >/dev/null 2>&1 || stale=true
    printf '{"id":"%s","running":"%s","linked":"%s","ports":[%s],"stale":%s,"config":"%s","loaded":"%s"}' \\
      "$id" "$(readlink "$(main)/exe" | cut -d/ -f3)" "\${linked##*/}" "$(ports)" $stale \\
      "$(own cat ${CONFIG} 2>/dev/null | base64 -w0)" "$(own cat ${LOADED} 2>/dev/null | base64 -w0)"`,

  /** The archive is the input. Nothing that runs is touched. */
  'relay-install': `(${installScript(SERVICE, HOME)}
    )${SHARED}
    relay id`,

  /**
   * relay.yaml is the input, $2 is reload or restart, and $3 has the ports. The node has no other signer, so
   * the script itself goes back if the relay does not listen, also when the run was killed meanwhile. It goes
   * back to what the relay had loaded, because the file may be that of an activation that died halfway.
   */
  'relay-activate': `${SHARED}
    use() {
      if [ ! -e ${UNIT} ] || cmp -s ${UNIT} ${LINK}/${SERVICE}.service; then
        install -m 644 "$1/${SERVICE}.service" ${UNIT}.new
        mv ${UNIT}.new ${UNIT}
      fi
      ln -sfT "$1" ${LINK}
      systemctl daemon-reload
      systemctl -q enable ${SERVICE}
    }
    new=$(own mktemp ${CONFIG}.XXXXXX)
    trap 'own rm -f "$new" "$new.old"' EXIT
    own tee "$new" >/dev/null
    relay check --config "$new" >/dev/null
    own sync "$new"
    own cp ${LOADED} "$new.old" 2>/dev/null || [ ! -e ${CONFIG} ] || own cp ${CONFIG} "$new.old"
    own mv "$new" ${CONFIG}
    [ "$2" = reload ] || use "$release"
    if systemctl "$2" ${SERVICE}; then
      end=$(($(date +%s) + ${LISTEN_SECONDS_MAX}))
      while [ "$(date +%s)" -lt $end ] && ! systemctl -q is-failed ${SERVICE}; do
        sleep 1
        [ "$(ports)" = "$3" ] || continue
        if [ ! -e ${LOADED} ] || own cmp -s ${LOADED} ${CONFIG}; then exit 0; fi
      done
    fi
    left='It runs as before'
    if [ -e "$new.old" ] && [ -n "$linked" ]; then
      own mv "$new.old" ${CONFIG}
      [ "$2" = reload ] || use "$linked"
      systemctl "$2" ${SERVICE}
      left='It has its former settings and release again'
    elif [ "$2" = restart ]; then
      own rm ${CONFIG}
      systemctl -q disable --now ${SERVICE}
      left='It is stopped'
    fi
    echo "The relay does not listen on $3. Is a port in use? $left. Read why there: journalctl -u ${SERVICE}" >&2
    exit 1`,
} as const;
