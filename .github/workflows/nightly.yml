name: Nightly simulation

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - name: Run 5,000 random seeds
        run: |
          first=$(shuf -i 1000000-2000000000 -n 1)
          echo "Replay at $GITHUB_SHA with: scripts/sim $first 5000" | tee "$GITHUB_STEP_SUMMARY"
          scripts/sim "$first" 5000
