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
    name: Build
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: mvn -B -ntp verify

  macos:
    name: README commands on macOS
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: brew install mosquitto
      # /bin/bash is version 3.2, which users have unless they install another.
      - run: |
          /bin/bash scripts/covey build
          /bin/bash scripts/cluster up 3
          mosquitto_sub -p 1883 -i reader -c -q 1 -t 'orders/#' -E
          /bin/bash scripts/cluster kill 1
          mosquitto_pub -p 1884 -q 1 -t orders/2 -m two
          test "$(mosquitto_sub -p 1885 -i reader -c -q 1 -t 'orders/#' -C 1 -W 60)" = two
          /bin/bash scripts/cluster down

  gate:
    uses: ./.github/workflows/suites.yml
    with:
      suites: '["gate"]'
