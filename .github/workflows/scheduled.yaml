# Runs the suites that are too slow for the gate, each on a machine of its own. make verify checks that no long task is missing here.
name: Scheduled suites

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  suite:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        task:
          - test-all
          - e2e-ipv6
          - faults-client
          - faults-cluster
          - faults-nodes
          - load-long
          - migration-long
          - policy-long
          - schedulers-long
          - split-long
          - upgrade-long
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # test-upgrade builds the released commit
          persist-credentials: false
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
          cache: false
      - uses: mamba-org/setup-micromamba@v2
      # The suites create namespaces and mounts, so they run as root. They build the RabbitMQ images from Debian's archive.
      - name: make ${{ matrix.task }}
        env:
          TASK: ${{ matrix.task }}
        run: |
          sudo apt-get update
          sudo apt-get install --yes debian-archive-keyring
          sudo git config --global --add safe.directory "$PWD"
          sudo env "PATH=$PATH" make "$TASK"
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: ${{ matrix.task }}
          path: |
            out/*.log
            out/*.json
