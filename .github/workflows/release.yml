name: Release
on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']
permissions: {}
jobs:
  ci:
    permissions:
      contents: read
    uses: ./.github/workflows/ci.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check that the tag names the version
        run: test "$GITHUB_REF_NAME" = "v$(jq -r .version packages/cli/package.json)"
      - name: Test and make the release on Debian
        run: |
          docker build --file deploy/Dockerfile --build-arg RELEASE_FLAGS=--official-node --target build --tag build .
          docker run --rm build sh -c 'npm run build && node test/release/release.mjs'
          docker run --rm --volume "$PWD/release:/out" build npm run release -- --official-node --out /out
      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: release
          if-no-files-found: error

  # Only this job can sign and publish, and it runs no code of the repository or its dependencies.
  publish:
    needs: [ci, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: release
          path: release
      - run: sha256sum --strict -c SHA256SUMS
        working-directory: release
      - name: Refuse a release with a substitute for Node
        run: |
          jq --exit-status 'any(.metadata.properties[]; .name == "quorumsign:node" and (.value | startswith("the official build")))' release/*.cdx.json
      - name: Sign the provenance of SHA256SUMS and of every other file
        id: attest
        uses: actions/attest-build-provenance@v3
        with:
          subject-path: release/*
      - env:
          BUNDLE: ${{ steps.attest.outputs.bundle-path }}
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          cp "$BUNDLE" release/SHA256SUMS.sigstore.json
          gh release create "$GITHUB_REF_NAME" release/* --verify-tag --notes 'CHANGELOG.md says what has changed.'
