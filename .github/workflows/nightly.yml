name: Nightly

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  slow:
    # A hosted job ends after six hours, so each step of .ci/slow is a job. A new step needs its name here.
    strategy:
      fail-fast: false
      matrix:
        step: [tests, backlog, monitoring, merges, packages, exactly-once, power, simulate, mutants, cells, shards, jobs, repeats, mirrors, backups, cold,
          soak, upgrades, regressions, coverage]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    # As in ci.yml. The tests of the image and the packages also need --privileged, for namespaces and mounts.
    container:
      image: buildpack-deps:bookworm
      options: --init --shm-size=1g --privileged
    env:
      CI: 'true'
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v6
        with:
          # The upgrade tests build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: .ci/slow "$STEP"
        env:
          STEP: ${{ matrix.step }}
      - name: Show the reports on the run's page
        if: always()
        run: find cluster-tests/target/reports -name '*.md' -exec cat {} \; -exec echo \; >>"$GITHUB_STEP_SUMMARY" || true
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: reports-${{ matrix.step }}
          path: cluster-tests/target/reports/
          if-no-files-found: ignore
          retention-days: 90
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-${{ matrix.step }}
          path: |
            **/target/*-reports/
            cluster-tests/target/clusters/**/logs/
          retention-days: 14
