# Runs test suites, each on its own machine. CONTRIBUTING.md describes them.
name: Suites

on:
  workflow_call:
    inputs:
      suites:
        type: string
        default: '["faults", "integrations", "memory", "packaging", "search", "slow", "timing"]'

permissions:
  contents: read

jobs:
  suite:
    name: ${{ matrix.suite }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(inputs.suites) }}
    env:
      SUITE: ${{ matrix.suite }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the upgrade test builds the previous release, and scripts/lint compares with an earlier commit
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: ${{ runner.temp }}/bin/micromamba
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      # .ci/run installs servers and creates network namespaces, which needs root.
      - run: |
          sudo git config --system --add safe.directory "$PWD"
          sudo env "PATH=$RUNNER_TEMP/bin:$PATH" "JAVA_HOME=$JAVA_HOME" .ci/run "$SUITE"
      - if: failure()
        run: sudo chown -R "$USER" modules
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs-${{ matrix.suite }}
          path: |
            modules/*/*/target/surefire-reports
            modules/testing/integration-tests/target/nodes/*.log
            modules/testing/integration-tests/target/nodes/*-state.txt
