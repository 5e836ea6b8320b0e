# Tests every change, and builds the packages, the chart and the image for a release tag. Tests that need a program
# which the runner lacks are skipped; .ci/run installs them.
name: Test

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        # The oldest version that package.json allows, and the newest release.
        node: ["20.19.0", latest]
    steps:
      - uses: actions/checkout@v6
        with:
          # The upgrade tests build the last release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
      - run: make gate
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-logs-${{ matrix.node }}
          path: build/test-logs

  packages:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: lts/*
      # The runner has Helm and Docker. Nothing is pushed to a registry.
      - run: make release
        env:
          RELEASE_TAG: ${{ github.ref_name }}
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: build/packages
          if-no-files-found: error
