# Runs .ci/run, which needs root on Debian 12, a Docker engine of its own, loop devices and namespaces.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: debian:12
      # The runner's /dev shows loop devices and partitions that appear later. --init reaps the daemons of tests.
      options: --privileged --init --shm-size 2g --volume /dev:/dev
      volumes:
        # Docker's storage in /tmp cannot be an overlay file system on the container's own overlay.
        - /mnt/spirula-tmp:/tmp
    steps:
      - name: Prepare the container
        run: |
          chmod 1777 /tmp
          apt-get update -q
          apt-get install -q -y --no-install-recommends ca-certificates curl git procps systemd udev zstd
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/run
        timeout-minutes: 110 # Leaves time to upload the reports of a run that hangs.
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
            it/system/target/*.log
