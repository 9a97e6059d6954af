#!/usr/bin/env bash
# Writes the pin in node.json and the Dockerfile from the Node.js project's signed archives. It needs
# Node, curl, gpgv and jq, and runs nothing that it fetches.
#
#   pin-node.sh           the pinned version again: `git diff` must then be empty
#   pin-node.sh latest    the newest release of the same major version
#   pin-node.sh VERSION
set -euo pipefail
cd "$(dirname "$0")"
get() { curl --fail --location --silent --show-error --max-time 300 "${NODEJS_ORG_MIRROR:-https://nodejs.org/dist}/$1"; }

pinned=$(jq -r .version node.json)
version=${1:-$pinned}
if [ "$version" = latest ]; then
  version=$(get index.json | jq -r --arg major "v${pinned%%.*}." 'first(.[].version | select(startswith($major)))[1:]')
fi
if ! [[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]]; then
  echo "The version of Node must have three numbers, like $pinned." >&2
  exit 2
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
pin=$(jq --arg version "$version" '.version = $version' node.json)
for platform in $(jq -r '.sha256 | keys[]' node.json); do
  sum=$(node --input-type=module -e '
    import { signedNode } from "./official-node.mjs";
    const [platform, work, pin] = process.argv.slice(1);
    try {
      console.log((await signedNode(platform, { work, pin: JSON.parse(pin) })).sha256);
    } catch (error) {
      console.error(`The pin is unchanged: ${error.message}`);
      process.exitCode = 1;
    }' "$platform" "$work" "$pin")
  pin=$(jq --arg platform "$platform" --arg sum "$sum" '.sha256[$platform] = $sum' <<<"$pin")
done
echo "$pin" >node.json
sed -i "s/^FROM node:[0-9.]*/FROM node:$version/" ../Dockerfile
