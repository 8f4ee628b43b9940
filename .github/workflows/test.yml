# The test command on each pull request, and its long form once a week: docs/internals/testing.md.
name: test

on:
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
    inputs:
      long: { description: Run tests/run --long, type: boolean, default: false }

permissions:
  contents: read

concurrency:
  group: test-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

env:
  RUSTUP_TOOLCHAIN: 1.95.0

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ (github.event_name == 'schedule' || inputs.long) && 360 || 120 }}
    steps:
      - uses: actions/checkout@v5
        # `cargo install --git` cannot fetch from a shallow clone.
        with: { persist-credentials: false, fetch-depth: 0 }
      - uses: actions/setup-python@v6
        with: { python-version: "3.11" }
      - uses: actions/setup-node@v6
        with: { node-version: "20", package-manager-cache: false }
      - uses: actions/setup-go@v6
        with: { go-version: "1.26", cache: false }
      - uses: mamba-org/setup-micromamba@v3
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --component clippy,rustfmt
      - name: The fonts of the web UI, and user namespaces for the stages disk and image
        run: |
          sudo apt-get -qq update
          sudo apt-get -qq install --no-install-recommends fonts-inter fonts-dejavu-core
          sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: ${{ (github.event_name == 'schedule' || inputs.long) && 'tests/run --long' || '.ci/run' }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with: { name: test-logs, path: target/test-logs }
