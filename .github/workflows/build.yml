name: Build

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  verify:
    name: Java ${{ matrix.java }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - run: mvn -B -ntp verify

  full:
    name: All tests
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: ${{ runner.temp }}/bin/micromamba
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      # .ci/run installs servers and creates network namespaces, which needs root.
      - run: |
          sudo git config --system --add safe.directory "$PWD"
          sudo env "PATH=$RUNNER_TEMP/bin:$PATH" "JAVA_HOME=$JAVA_HOME" .ci/run
      - if: failure()
        run: sudo chown -R "$USER" modules
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs
          path: |
            modules/*/*/target/surefire-reports
            modules/testing/integration-tests/target/nodes/*.log
            modules/testing/integration-tests/target/nodes/*-state.txt
