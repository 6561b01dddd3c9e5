# Runs the suites that are too slow for the gate, each on a machine of its own. make verify checks that none is missing here.
name: Scheduled suites

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # Without RABBITMQ_IMAGE, kind pulls the chart's default: the official RabbitMQ images.
  official-images:
    strategy:
      fail-fast: false
      matrix:
        task: [test-smoke, e2e]
    uses: ./.github/workflows/task.yaml
    with:
      task: ${{ matrix.task }}
      cluster: kind

  suite:
    strategy:
      fail-fast: false
      matrix:
        task:
          - verify-builds
          - test-browser
          - test-broker
          - e2e
          - test-releases
          - e2e-ipv6
          - backup-long
          - convert-long
          - faults-calls
          - faults-client
          - faults-cluster
          - faults-nodes
          - isolation-long
          - load-long
          - migration-long
          - neighbours-long
          - operations-long
          - policy-long
          - scaling-long
          - scale-out-long
          - schedulers-long
          - split-long
          - upgrade-long
          - versions-long
    uses: ./.github/workflows/task.yaml
    with:
      task: ${{ matrix.task }}
