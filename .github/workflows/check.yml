name: check
on:
  push:
  pull_request:
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    # Debian has the browsers as packages. Chromium needs more shared memory than containers have by default.
    container:
      image: golang:1.26-trixie
      options: --shm-size=1g
    steps:
      - uses: actions/checkout@v5
      - run: .ci/run
