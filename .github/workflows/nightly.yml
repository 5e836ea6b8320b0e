# Runs the nightly jobs of docs/internals/ci.md.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        job:
          - unit
          - default-node
          - simulation
          - seeds
          - planted-bugs
          - chaos
          - chaos-bugs
          - archive
          - recovery
          - cluster
          - feeds
          - interfaces
    steps:
      - uses: actions/checkout@v6
        with:
          # The upgrade tests build the last release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          # The oldest major version. The script installs the newest.
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2
      # Root installs the optional programs, and mounts the file systems of the power cuts.
      - run: sudo env "PATH=$PATH" .ci/run ${{ matrix.job }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-logs-${{ matrix.job }}
          path: build/test-logs
