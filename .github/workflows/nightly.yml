# Runs all tiers of the tests, runs each simulator with seeds that no earlier night has used, and checks that the
# simulators find the planted bugs. A failed seed prints the command that replays it.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash # This also sets pipefail.

jobs:
  all-tests:
    uses: ./.github/workflows/ci.yml
    with:
      all: true

  seeds:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: pools, arguments: --runs 5000 --jobs 4 --quiet}
          - {name: real-store, arguments: --store real --runs 2000 --jobs 4 --quiet}
          - {name: gateways, arguments: --gateways 3 --runs 1000 --jobs 4 --quiet}
          - {name: zones, arguments: --zones 2 --runs 1000 --jobs 4 --quiet}
          - {name: store, arguments: store --runs 5000 --jobs 4}
          - {name: fs, arguments: fs --runs 2000 --jobs 4}
          - {name: fs-quiesce, arguments: fs --quiesce --runs 1000 --jobs 4}
          - {name: monitors, arguments: monitors --runs 5000 --jobs 4}
          - {name: large, arguments: large --runs 1}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Simulate
        env:
          ARGUMENTS: ${{ matrix.arguments }}
          SIMULATE_HEAP: 8g
        # Each date has 100,000 seeds: those of 2027-01-31 begin at 2027013100000.
        run: |
          read -r -a arguments <<< "$ARGUMENTS"
          it/simulator/simulate "${arguments[@]}" --keep-going --seed "$(date -u +%Y%m%d)00000" 2>&1 | tee simulation.log
      - name: Keep the log
        if: ${{ !success() }}
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.name }}
          path: simulation.log

  planted-bugs:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: it/simulator/plant --starts 1 --jobs 4
