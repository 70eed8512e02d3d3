# Runs all cases of the usual tests, the short tests on real nodes, the slow ones that are due, and a new seed of the
# soak test.
# It was never run on GitHub.
name: slow

on:
  schedule:
    - cron: "0 2 * * 6"
  workflow_dispatch:

env:
  # The runners have Ubuntu, and nodes get HAProxy from Debian.
  STARBURST_DEBIAN_MIRROR: ${{ vars.DEBIAN_MIRROR }}

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    outputs:
      modules: ${{ steps.due.outputs.modules }}
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
        with: { persist-credentials: false }
      - uses: actions/setup-go@40f1582b2485089dde7abd97c1529aa768e1baff # v5.6.0
        with: { go-version: "1.27" }
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with: { node-version: "26" }
      - uses: actions/setup-python@a26af69be951a213d495a4c3e4e4022e16d87065 # v5.6.0
        with: { python-version-file: .python-version }
      - id: due
        shell: bash
        run: |
          modules=$(.ci/slow --list | jq -Rnc '[inputs | split("::")[0]] + ["new-seed"] | unique')
          echo "modules=$modules" >>"$GITHUB_OUTPUT"
      - name: Install micromamba, which installs Terraform 1.15 for the tests
        run: |
          "$CONDA/bin/conda" create --yes --quiet --override-channels --channel conda-forge --no-deps \
            --prefix "$RUNNER_TEMP/micromamba" micromamba=2.9.0
          echo "$RUNNER_TEMP/micromamba/bin" >>"$GITHUB_PATH"
      - run: STARBURST_CHECKS=all STARBURST_PROGRAMS=2000 cargo test --locked --workspace
      - run: sudo apt-get install -y debian-archive-keyring
      - run: sudo -E env PATH="$PATH" cargo test --locked --workspace --test client_suite -- clusters_of_real_nodes

  # One job for each module: together, the tests take longer than a job may run.
  run:
    needs: list
    # A failed short test does not stop these.
    if: ${{ !cancelled() && needs.list.outputs.modules }}
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        module: ${{ fromJSON(needs.list.outputs.modules) }}
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
        with: { persist-credentials: false }
      - uses: actions/setup-go@40f1582b2485089dde7abd97c1529aa768e1baff # v5.6.0
        with: { go-version: "1.27" }
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with: { node-version: "26" }
      - uses: actions/setup-python@a26af69be951a213d495a4c3e4e4022e16d87065 # v5.6.0
        with: { python-version-file: .python-version }
      - run: sudo apt-get install -y debian-archive-keyring
      - if: matrix.module == 'new-seed'
        run: sudo -E env PATH="$PATH" .ci/slow soak --scenario "$((1000 + GITHUB_RUN_NUMBER))"
      - if: matrix.module != 'new-seed'
        run: sudo -E env PATH="$PATH" .ci/slow "$MODULE::"
        env:
          MODULE: ${{ matrix.module }}
      - if: failure()
        run: sudo chown -R "$USER" target/failed
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: ${{ matrix.module }}
          path: |
            tests/slow/passed.txt
            target/failed/
