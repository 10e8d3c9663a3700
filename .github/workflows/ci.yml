# Runs .ci/run, which needs root on Debian 12, micromamba, a Docker engine of its own, loop devices and namespaces.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:
    inputs:
      all:
        description: Runs all three tiers.
        type: boolean
        default: false

permissions:
  contents: read

concurrency:
  group: ci-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # Shows that the README's command needs no root.
  quick:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./run-tests

  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    container:
      image: debian:12
      # The runner's /dev shows loop devices and partitions that appear later. --init reaps the daemons of tests.
      options: --privileged --cgroupns host --init --shm-size 2g --volume /dev:/dev
      volumes:
        # Docker's storage in /tmp cannot be an overlay file system on the container's own overlay.
        - /mnt/spirula-tmp:/tmp
    steps:
      - name: Prepare the container
        run: |
          chmod 1777 /tmp
          apt-get update -q
          apt-get install -q -y --no-install-recommends bzip2 ca-certificates curl git procps systemd udev zstd
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          # setup-java caches the directory in HOME, but Java uses that in root's home directory.
          mkdir -p ~/.m2
          ln -s ~/.m2 /root/.m2
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0 # .ci/slice reads the history.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          generate-run-shell: false
          post-cleanup: none
      - run: .ci/run ${{ inputs.all && '--all' || '' }}
        env:
          CI_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
          # The runner mounts the socket of its own engine, whose published ports this container cannot reach.
          DOCKER_HOST: unix:///nonexistent
        timeout-minutes: 140 # Leaves time to upload the reports of a run that hangs.
      - name: Keep the test reports
        if: always()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          include-hidden-files: true
          retention-days: 14
          path: |
            .toolchain/*.log
            */target/surefire-reports/
            */*/target/surefire-reports/
