/**
 * What root does with a cosigner's passphrase. It is only ever in pipes and variables of the shell, and
 * never an argument of a program. Each script can be repeated after a kill.
 */

import { SERVICE, SERVICE_HOME, UNIT } from './service.js';

const CREDENTIAL = '/etc/credstore.encrypted/quorumsign.passphrase';
/** Before release 250, systemd cannot encrypt a credential. */
const PLAIN = '/etc/credstore/quorumsign.passphrase';
/** systemd keeps the passphrase there for as long as the service runs. */
const IN_USE = `/run/credentials/${SERVICE}.service/passphrase`;
/** The kernel makes it for a TPM 2.0. */
const TPM = '/dev/tpmrm0';
const TPM_REFUSED = `This machine has a TPM, which systemd-creds cannot use. Install tpm2-tools there, and run this again. See docs/backups.md#the-passphrase-of-a-home`;
export const NEW_PASSPHRASE_BY_HAND = 'docs/backups.md#a-new-passphrase';
const DROP_IN = `${UNIT}.d/10-cluster-apply.conf`;
/** The settings of a unit that give a secret, or decide what its command can reach. None runs a program. */
const SURROUNDINGS =
  'User|Group|SupplementaryGroups|UMask|LimitCORE|MemorySwapMax|NoNewPrivileges|StateDirectory(Mode)?|' +
  '[A-Za-z]*(Environment|Credential|Paths)[A-Za-z]*|(Protect|Private|Restrict|Device)[A-Za-z]*';

/**
 * The first 16 bytes of a credential name its kind of key (systemd's src/shared/creds-util.h). These are the
 * kinds without a TPM: the disk's key, that key for one user, and none.
 */
const LACKS_TPM = `
    lacks_tpm() {
      case $(base64 -d "$1" | od -An -tx1 -N16 | tr -d ' ') in
        5a1c6a86df9d4096b1d5a65e0862f19a | 55b9ed1d38594d43a8319d2ebb332ac6 | 058469daf6f54324800549da0f8ea2fb) true ;;
        *) false ;;
      esac
    }`;

/**
 * `stage` and `seal` take the passphrase in base64 without line breaks. Left to itself, systemd silently does without a TPM
 * if the firmware or a library does not support it. It also binds a credential to PCR 7, which an update of Secure
 * Boot changes. With no PCR at all, systemd 252 writes a credential that it cannot open. So this takes
 * PCR 16, which is for debugging and stays zero through a boot.
 * A credential that does not open is kept, because the old firmware might open it.
 */
const FUNCTIONS = `${LACKS_TPM}
    unseal() { opened=$(systemd-creds decrypt --name=passphrase --transcode=base64 "$1" -) && printf %s "$opened" | tr -d '\\n'; }
    encrypt() { printf %s "$1" | base64 -d | systemd-creds encrypt --name=passphrase --with-key="$2" --tpm2-pcrs=16 - ${CREDENTIAL}.new; }
    stage() {
      mkdir -p "$(dirname ${CREDENTIAL})"
      if [ ! -e ${TPM} ]; then encrypt "$1" auto
      elif ! encrypt "$1" host+tpm2 || lacks_tpm ${CREDENTIAL}.new; then
        rm -f ${CREDENTIAL}.new
        echo '${TPM_REFUSED}' >&2
        exit 1
      fi
      [ -n "$1" ] && [ "$(unseal ${CREDENTIAL}.new)" = "$1" ] || { echo 'A new credential does not open' >&2; exit 1; }
    }
    seal() {
      stage "$1"
      [ ! -e ${CREDENTIAL} ] || unseal ${CREDENTIAL} >/dev/null 2>&1 || VERSION_CONTROL=numbered cp -b ${CREDENTIAL} ${CREDENTIAL}.old
      sync ${CREDENTIAL}.new
      mv ${CREDENTIAL}.new ${CREDENTIAL}
      sync -f ${CREDENTIAL}
    }
    drop_in() {
      install -d -m 755 ${UNIT}.d
      printf '%s\\n' '[Service]' LoadCredentialEncrypted= "$@" >${DROP_IN}
      chmod 644 ${DROP_IN}
      sync -f ${DROP_IN}
    }`;

/**
 * Defines `credential`, which prints a state of `Fitness`. No command of systemd shows the PCRs. With a TPM,
 * their mask is the 8 bytes after the first 48 of the file (src/shared/creds-util.c).
 */
export const CREDENTIAL_STATE = `${LACKS_TPM}
    credential() {
      case $(systemctl cat ${SERVICE} 2>/dev/null | grep -E '^LoadCredential(Encrypted)?=(passphrase:.*)?$' | tail -n 1) in
        *:${CREDENTIAL}) command -v systemd-creds >/dev/null || { echo other; return; } ;;
        *) echo other; return ;;
      esac
      if ! timeout 30 systemd-creds decrypt --name=passphrase ${CREDENTIAL} - >/dev/null 2>&1; then
        if [ -s ${IN_USE} ]; then echo only-in-use; else echo lost; fi
      elif lacks_tpm ${CREDENTIAL}; then
        if [ -e ${TPM} ]; then echo tpm-unused; else echo no-tpm; fi
      elif [ "$(base64 -d ${CREDENTIAL} | od -An -tx1 -j48 -N8 | tr -d ' ')" = 8000000000000000 ]; then echo pcr7
      else echo opens
      fi
    }`;

export const SECRET_SCRIPTS = {
  /** For an empty home. The arguments are the command that reads the passphrase. */
  secret: `${FUNCTIONS}
    umask 077
    if command -v systemd-creds >/dev/null; then
      seal "$(unseal ${CREDENTIAL} 2>/dev/null || head -c 24 /dev/urandom | base64 | base64)"
      rm -f ${DROP_IN}
      unseal ${CREDENTIAL} | base64 -d | "$@"
    else
      mkdir -p "$(dirname ${PLAIN})"
      [ -s ${PLAIN} ] || head -c 24 /dev/urandom | base64 >${PLAIN}
      sync -f ${PLAIN}
      drop_in LoadCredential=passphrase:${PLAIN}
      cat ${PLAIN} | "$@"
    fi`,

  /** For an empty home whose passphrase is in a secret store. $1 names the release. */
  'no-credential': `${FUNCTIONS}
    drop_in
    [ -e ${UNIT} ] || install -m 644 "/opt/$1/${SERVICE}.service" ${UNIT}
    systemctl daemon-reload`,

  /** The passphrase stays the same, so the cosigner runs on. */
  reseal: `${FUNCTIONS}
    umask 077
    seal "$(unseal ${CREDENTIAL} 2>/dev/null || base64 -w0 ${IN_USE})"`,

  /**
   * Makes the next passphrase of a home, which nothing uses yet. $1 is the file of its next key, and the other
   * arguments are the command that reads the passphrase and writes that file.
   */
  'new-secret': `${FUNCTIONS}
    umask 077
    if systemctl cat ${SERVICE} | grep '^ExecStart=' | tail -n 1 | grep -q -e --passphrase-file; then
      echo 'Its unit names a --passphrase-file, so replace that yourself: ${NEW_PASSPHRASE_BY_HAND}' >&2
      exit 1
    fi
    rm -f "$1"
    shift
    stage "$(head -c 24 /dev/urandom | base64 | base64)"
    sync ${CREDENTIAL}.new
    mv ${CREDENTIAL}.new ${CREDENTIAL}.next
    unseal ${CREDENTIAL}.next | base64 -d | "$@"`,

  /**
   * Stops the cosigner, and puts that passphrase in use. If $1 is not empty, it starts the cosigner again, also when the
   * caller is gone. The other arguments are the command that reads the input and gives the home its next key.
   * While that runs, there is no credential. So after a power cut the passphrase counts as lost, which a plan mends.
   */
  'use-secret': `
    trap '' HUP INT PIPE
    starts=$1 failed=0
    shift
    request=$(cat)
    key() { cksum ${SERVICE_HOME}/shares/home.key 2>&1 || true; }
    [ -s ${CREDENTIAL}.next ] || { echo 'Its next passphrase is gone. Run this again' >&2; exit 1; }
    systemctl stop ${SERVICE}
    before=$(key)
    rm -f ${CREDENTIAL}.last
    [ ! -e ${CREDENTIAL} ] || mv ${CREDENTIAL} ${CREDENTIAL}.last
    sync "$(dirname ${CREDENTIAL})"
    if printf %s "$request" | "$@" >/dev/null; then mv ${CREDENTIAL}.next ${CREDENTIAL}
    else
      failed=1
      [ "$(key)" != "$before" ] || [ ! -e ${CREDENTIAL}.last ] || mv ${CREDENTIAL}.last ${CREDENTIAL}
    fi
    rm -f ${CREDENTIAL}.last
    sync "$(dirname ${CREDENTIAL})"
    if [ ! -e ${CREDENTIAL} ]; then echo 'It is stopped, and has no passphrase. Run quorumsign cluster apply' >&2
    elif [ -n "$starts" ]; then systemctl start ${SERVICE}
    fi
    exit $failed`,

  /**
   * Runs `cluster part` of the program $1 with the service's user, environment and credentials. Only systemd
   * can tell what those are. If memory runs out, the kernel ends this and not the cosigner.
   */
  'as-service': `
    work=$(mktemp -d /run/${SERVICE}-trial.XXXXXX)
    unit=\${work#/run/}.service
    trap 'rm -rf "$work" "/run/systemd/system/$unit"' EXIT
    cat >"$work/in"
    systemctl daemon-reload
    systemctl cat ${SERVICE} >"$work/unit"
    sed -i -e :a -e '/\\\\$/N; s/\\\\\\n/ /; ta' "$work/unit"
    umask 077
    mkdir -p -m 755 /run/systemd/system
    {
      printf '%s\\n' '[Unit]' CollectMode=inactive-or-failed '[Service]' Type=oneshot TimeoutStartSec=80 OOMScoreAdjust=1000
      grep -E '^ *(${SURROUNDINGS}) *=' "$work/unit"
      grep '^ExecStart=' "$work/unit" | tail -n 1 |
        sed -n 's/.*--passphrase-file[= ]*\\([^ ]*\\).*/Environment=QUORUMSIGN_PASSPHRASE_FILE=\\1/p'
      printf '%s\\n' "StandardInput=file:$work/in" StandardOutput=null "StandardError=file:$work/out" \\
        "ExecStart=$1 --home=${SERVICE_HOME} cluster part /dev/stdin"
    } >"/run/systemd/system/$unit"
    systemctl -q start "$unit" 2>/dev/null && exit
    grep -s . "$work/out" >&2 || echo "systemd could not load a credential or another setting. See journalctl -u $unit" >&2
    exit 1`,
} as const;
