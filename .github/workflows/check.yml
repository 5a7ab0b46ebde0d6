name: check
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  check:
    name: ${{ matrix.target }}
    strategy:
      fail-fast: false
      matrix:
        target: [test, test-fresh, test-extended, lint, vulncheck]
    runs-on: ubuntu-latest
    timeout-minutes: 75 # without a cache, test-extended needs about 45 minutes of CPU time
    # Debian has the browsers as packages. Chromium needs more shared memory than containers have by default,
    # and --init reaps the processes that browsers leave behind.
    container:
      image: golang:1.27-trixie
      options: --shm-size=1g --init
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # The container runs as root, but the runner's user owns the checkout. Git refuses to read such a
      # repository, and go build asks Git for the version.
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - if: matrix.target == 'test-extended'
        run: |
          .ci/need rustup rustup "to test plugins written in Rust"
          rustup toolchain install 1.100 --profile minimal --target wasm32-unknown-unknown --no-self-update
          rustup default 1.100
      # A saved cache never changes, so the week in its key keeps it from falling far behind the code.
      - id: go
        run: |
          echo "key=$(go env GOVERSION)-$(date +%G-%V)" >>"$GITHUB_OUTPUT"
          echo "modules=$(go env GOMODCACHE)" >>"$GITHUB_OUTPUT"
          echo "builds=$(go env GOCACHE)" >>"$GITHUB_OUTPUT"
      - uses: actions/cache@v6
        with:
          path: |
            ${{ steps.go.outputs.modules }}
            ${{ steps.go.outputs.builds }}
          key: ${{ matrix.target }}-${{ steps.go.outputs.key }}-${{ hashFiles('go.sum', 'realsystems/go.sum', 'examples/bench/go.sum') }}
      # Go's test cache does not notice changes to the programs that a test builds or starts.
      - run: go clean -testcache
      - run: .ci/run ${{ matrix.target }}
