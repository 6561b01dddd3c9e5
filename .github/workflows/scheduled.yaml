# Runs the suites that are too slow for the gate, each on a machine of its own. make verify checks that no long task is missing here.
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
    uses: ./.github/workflows/task.yaml
    with:
      task: e2e
      cluster: kind

  suite:
    strategy:
      fail-fast: false
      matrix:
        task:
          - test-all
          - test-releases
          - e2e-ipv6
          - backup-long
          - convert-long
          - faults-client
          - faults-cluster
          - faults-nodes
          - isolation-long
          - load-long
          - migration-long
          - neighbours-long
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
