name: CI
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_call:
permissions:
  contents: read
jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - id: pin
        run: echo "version=$(jq -r .version deploy/release/node.json)" >> "$GITHUB_OUTPUT"
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ steps.pin.outputs.version }}
          package-manager-cache: false
      - uses: actions/setup-go@v6
        with:
          go-version: '1.27'
          cache: false
      - name: Install micromamba, with which the suites fetch their programs
        run: |
          "$CONDA/bin/conda" create --yes --prefix "$RUNNER_TEMP/mamba" --override-channels --channel conda-forge micromamba
          sudo install "$RUNNER_TEMP/mamba/bin/micromamba" /usr/local/bin
      - name: Fetch RFC 9591 for its test vectors
        run: curl --fail --silent --show-error --location --retry 3 --create-dirs --output "$RUNNER_TEMP/vectors/rfc9591.txt" https://www.rfc-editor.org/rfc/rfc9591.txt
      - name: Run the suites as root, because some mount file systems and make networks
        env:
          # Every short form runs each night, and before a tag is published.
          FORM: ${{ (github.event_name == 'schedule' || github.ref_type == 'tag') && '--all' || '' }}
        run: |
          sudo git config --system --add safe.directory '*'
          sudo env "PATH=$PATH" "QUORUMSIGN_VECTORS=$RUNNER_TEMP/vectors" bash .ci/run ${FORM:+"$FORM"} \
            --may-skip kubernetes --may-skip installs # They need cgroups v1 and Debian, which this runner lacks.
      - name: Refuse a change to the audit's tiers without its digest
        run: git diff --exit-code test/suites/checked-tiers.sha256
