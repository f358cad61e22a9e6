name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  suites:
    uses: ./.github/workflows/suites.yml

  gate:
    uses: ./.github/workflows/suites.yml
    with:
      suites: '["gate"]'

  seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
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
      - name: Run 5,000 random seeds
        run: |
          first=$(shuf -i 1000000-2000000000 -n 1)
          echo "Replay at $GITHUB_SHA with: scripts/sim $first 5000" | tee "$GITHUB_STEP_SUMMARY"
          scripts/sim "$first" 5000

  upgrade:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: scripts/upgrade-test previous --at-once
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: upgrade-logs
          path: /tmp/covey-upgrade-test.*/nodes/*/*.log

  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 110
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
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends postgresql pgbouncer
      - name: Soak for an hour with a random seed
        run: |
          seed=$(shuf -i 1000000-2000000000 -n 1)
          echo "Repeat at $GITHUB_SHA with: scripts/soak --seed $seed --minutes 60" | tee "$GITHUB_STEP_SUMMARY"
          scripts/soak --seed "$seed" --minutes 60
      - name: Cut the power for ten minutes with a random seed
        run: scripts/soak --minutes 10 --actions power-cut,power-cut-all
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: soak-logs
          path: |
            /tmp/covey-soak.*/nodes/*.log
            /tmp/covey-soak.*/nodes/*-state.txt
