# Runs the checks of bin/release. They are divided, because a job may take six hours at most.
name: Nightly

on:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  checks:
    strategy:
      fail-fast: false
      matrix:
        # Patterns for the beginnings of the steps of bin/release.
        steps:
          - reproducible ci migration
          - answers faults
          - jdk-25
          - "'long:[A-E]'"
          - "'long:[F-L]'"
          - "'long:[M-Q]'"
          - "'long:[R-Z]'"
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - run: echo "JDK25_HOME=$JAVA_HOME" >> "$GITHUB_ENV"
      - uses: ./.github/actions/as-root
        with:
          command: bin/release ${{ matrix.steps }}
          logs: nightly-logs-${{ strategy.job-index }}
