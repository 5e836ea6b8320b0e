# Runs all tests, and the simulator on new seeds, every night. The log names each failing seed, which `make shrink`
# minimizes.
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
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v6
        with:
          # The compatibility tests build the releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          # The oldest major version. The script installs the newest.
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2
      # Root installs the optional programs, and mounts the file systems of the power cuts.
      - run: sudo env "PATH=$PATH" .ci/run --all
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-logs
          path: build/test-logs

  simulate:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: lts/*
      - run: make sim-daily
