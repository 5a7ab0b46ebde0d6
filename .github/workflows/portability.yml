# Each of these builds starts from scratch, and a new release of Go can break one while the code does not change.
name: portability
on:
  schedule:
    - cron: '17 4 * * 1'
  pull_request:
    paths: ['internal/build/**']
  workflow_dispatch:
permissions:
  contents: read
jobs:
  build:
    name: ${{ matrix.target }}
    strategy:
      fail-fast: false
      matrix:
        target: [windows, newest]
    runs-on: ubuntu-latest
    timeout-minutes: 30
    # check.yml explains the container and the Git setting.
    container:
      image: golang:1.27-trixie
      options: --shm-size=1g --init
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: .ci/run ${{ matrix.target }}
