# Runs the gate for each pull request, and for what is merged.
name: Gate

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: gate-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    uses: ./.github/workflows/task.yaml
    with:
      task: test
  integration:
    uses: ./.github/workflows/task.yaml
    with:
      task: test-integration
