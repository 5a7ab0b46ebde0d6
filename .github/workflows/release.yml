# CONTRIBUTING.md explains how to make a release.
name: release
on:
  push:
    tags: ['v*']
permissions:
  contents: write
jobs:
  release:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Extract the release notes
        run: |
          awk '/^## / { found = $2 == ENVIRON["GITHUB_REF_NAME"]; next } found' CHANGELOG.md >"$RUNNER_TEMP/notes.md"
          grep -q . "$RUNNER_TEMP/notes.md" || { echo "CHANGELOG.md needs a section '## $GITHUB_REF_NAME'"; exit 1; }
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          check-latest: true
          cache: false
      - run: make release site
        env:
          PARLEY_SUDO: 1
          SOURCE_URL: ${{ github.server_url }}/${{ github.repository }}
      # Go records the tag only if it is a valid version of this module, and adds +dirty if a file has changed.
      - name: Check that the program reports the tag
        run: build/release/parley-linux-amd64 version | tee /dev/stderr | grep -qF ", $GITHUB_REF_NAME,"
      - name: Zip the site
        run: |
          (cd build/public && zip -qr ../release/parley-site.zip .)
          (cd build/release && sha256sum parley-site.zip >>SHA256SUMS)
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file "$RUNNER_TEMP/notes.md" build/release/*
        env:
          GH_TOKEN: ${{ github.token }}
