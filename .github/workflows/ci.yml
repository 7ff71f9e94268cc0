name: CI

on:
  push:
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # .ci/run installs packages of Debian 12, as root. --init reaps the processes that tests kill.
    container:
      image: buildpack-deps:bookworm
      options: --init --shm-size=1g
    env:
      CI: 'true'
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v6
        with:
          # The upgrade test builds the last release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - name: Keep the build of the last release
        uses: actions/cache@v4
        with:
          path: ~/.cache/millrace/older
          key: older-${{ hashFiles('cluster-tests/run', '.ci/faults') }}
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs
          path: |
            **/target/*-reports/
            cluster-tests/target/clusters/**/logs/
          retention-days: 14
