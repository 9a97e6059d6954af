/**
 * What root reads of the signer that the cluster takes over from. The files belong to that signer's user, and the
 * program may not be there yet. These scripts write nothing, and print no secret.
 */

/** `shards` prints a list in JSON. The function $2 prints the further fields of each file in the directory $1. */
const FUNCTIONS = `
    packed() { [ ! -f "$1" ] || head -c 32768 "$1" | base64 -w0; }
    shards() {
      comma=
      printf '['
      for file in "$1"/*_shard.json; do
        [ -f "$file" ] || continue
        printf '%s{"name":"%s"%s}' "$comma" "$(printf %s "\${file##*/}" | base64 -w0)" "$("$2" "$file")"
        comma=,
      done
      printf ']'
    }`;

export const OLD_SIGNER_SCRIPTS = {
  /** $1 is the home of Horcrux, and $2 has its shards. Of each, only the number and the public key are printed. */
  'horcrux-look': `${FUNCTIONS}
    public() {
      tr -d ' \\t\\r\\n\\0' <"$1" | grep -aoE '"(pubKey":"[A-Za-z0-9+/=]*"|id":[0-9]+)' | sed 's/^/,/' | tr -d '\\n'
    }
    printf '{"config":"%s","shards":%s}' "$(packed "$1/config.yaml")" "$(shards "$2" public)"`,

  /**
   * Adds the shards in $1 to the input, and pipes that as a request of the run $2 into the command that follows.
   * So no copy of a shard is ever on a disk in the clear.
   */
  'horcrux-part': `${FUNCTIONS}
    whole() { printf ',"content":"%s"' "$(packed "$1")"; }
    keys=$1 run=$2
    shift 2
    { printf '{"do":"horcrux","run":"%s","step":{"shards":%s,"asked":' "$run" "$(shards "$keys" whole)"; cat; echo '}}'; } | "$@"`,

  /**
   * $1 is the home of Horcrux, or empty. The state files follow. A file that has no height, or has a private key too,
   * is printed as empty. Horcrux has its PID file while it runs, and leaves it behind in a crash. In a container, the
   * number in it is not this machine's.
   */
  'old-states': `${FUNCTIONS}
    life=ended
    if [ -n "$1" ] && [ -e "$1/horcrux.pid" ]; then
      life=unknown
      ! grep -qs horcrux "/proc/$(tr -dc 0-9 <"$1/horcrux.pid")/comm" || life=runs
    fi
    printf '{"life":"%s","config":"%s","files":[' $life "$([ -z "$1" ] || packed "$1/config.yaml")"
    shift
    comma= now=$(date +%s)
    for file; do
      printf %s "$comma"
      comma=,
      [ -f "$file" ] || { printf null; continue; }
      text=$(head -c 32768 "$file")
      case $text in *'"'[Pp]riv*) text= ;; *'"height"'*) ;; *) text= ;; esac
      printf '{"seconds":%s,"text":"%s"}' $((now - $(stat -Lc %Y "$file"))) "$(printf %s "$text" | base64 -w0)"
    done
    echo ']}'`,
} as const;
