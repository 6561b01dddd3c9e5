# Runs one task of the Makefile on a machine of its own, and keeps its logs. The other workflows call it.
name: Task

on:
  workflow_call:
    inputs:
      task:
        description: The task of the Makefile.
        type: string
        required: true
      cluster:
        description: The Kubernetes of the end-to-end tests, local or kind.
        type: string
        default: local

permissions:
  contents: read

jobs:
  make:
    name: make ${{ inputs.task }} (${{ inputs.cluster }})
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # test-upgrade builds released commits, and verify reads the pinned commit of the client
          persist-credentials: false
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
          cache: false
      - uses: mamba-org/setup-micromamba@v2
      # The suites create namespaces and mounts, so they run as root. They build the local RabbitMQ images from Debian's archive.
      - name: make ${{ inputs.task }}
        env:
          TASK: ${{ inputs.task }}
          CLUSTER: ${{ inputs.cluster }}
        run: |
          sudo apt-get update
          sudo apt-get install --yes debian-archive-keyring
          sudo git config --global --add safe.directory "$PWD"
          sudo env "PATH=$PATH" "CLUSTER=$CLUSTER" make "$TASK"
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: ${{ inputs.task }}-${{ inputs.cluster }}
          path: |
            out/*.log
            out/*.json
            out/suites
