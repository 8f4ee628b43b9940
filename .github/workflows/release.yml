# Builds the files of a release. For a tag it also attests them and drafts the release: CONTRIBUTING.md.
name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

env:
  REGISTRAR_COMMIT: ${{ github.sha }}
  RUSTUP_TOOLCHAIN: 1.95.0
  SAM_CLI_TELEMETRY: "0"

jobs:
  program:
    strategy:
      matrix:
        include:
          - { target: x86_64-unknown-linux-gnu, runner: ubuntu-24.04 }
          - { target: x86_64-unknown-linux-musl, runner: ubuntu-24.04 }
          - { target: aarch64-unknown-linux-gnu, runner: ubuntu-24.04-arm }
          - { target: aarch64-unknown-linux-musl, runner: ubuntu-24.04-arm }
          - { target: x86_64-apple-darwin, runner: macos-15-intel }
          - { target: aarch64-apple-darwin, runner: macos-15 }
    runs-on: ${{ matrix.runner }}
    env:
      TARGET: ${{ matrix.target }}
      PROGRAM: target/${{ matrix.target }}/dist/registrar
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-python@v6
        with: { python-version: "3.11" }
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --target "$TARGET"
      - if: runner.os == 'Linux'
        run: pip install -r infra/release/requirements.txt
      - run: infra/release/program.sh "$TARGET"
      - name: The program runs, and has the version of the tag
        run: |
          version=$("$PROGRAM" -V)
          [ "$GITHUB_REF_TYPE" != tag ] || [ "$version" = "registrar ${GITHUB_REF_NAME#v}" ]
      - name: The image becomes healthy with a read-only root
        if: endsWith(matrix.target, '-musl')
        run: |
          infra/container/assemble.sh "$PROGRAM" target/image
          docker build -f infra/container/Containerfile -t localhost/registrar target/image
          docker compose -f infra/container/compose.yaml up --wait
          docker save -o "dist/registrar-image-${TARGET%%-*}.tar" localhost/registrar
      - name: The Debian image has its tools, and any user of group 0 can run both images
        if: endsWith(matrix.target, '-musl')
        run: |
          docker build -f infra/container/Containerfile --target debian -t localhost/registrar:debian target/image
          docker run --rm localhost/registrar:debian sh -ec 'curl --version; git --version; command -v nc'
          for tag in latest debian; do
            docker run --rm --user 12345:0 "localhost/registrar:$tag" keys create --principal test --data registrar-data >/dev/null
          done
          docker save -o "dist/registrar-image-debian-${TARGET%%-*}.tar" localhost/registrar:debian
      - uses: actions/upload-artifact@v6
        with: { name: "${{ matrix.target }}", path: dist, if-no-files-found: error }

  functions:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-python@v6
        with: { python-version: "3.11" }
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --target aarch64-unknown-linux-gnu
      - run: pip install --no-deps --require-hashes -r tests/requirements/main.txt
      - run: |
          sam build
          python infra/release/pack.py functions .aws-sam/default dist
          python infra/release/pack.py template dist
      - run: |
          cargo install --locked cargo-cyclonedx@0.5.10
          infra/release/sbom.sh
          python tests/install/sbom.py dist
      - uses: actions/upload-artifact@v6
        with: { name: functions, path: dist, if-no-files-found: error }

  draft:
    if: github.ref_type == 'tag'
    needs: [program, functions]
    runs-on: ubuntu-24.04
    # Only this job may write, and it runs no code of a dependency.
    permissions: { contents: write, id-token: write, attestations: write }
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/download-artifact@v7
        with: { path: dist, merge-multiple: true }
      - run: python3 infra/release/pack.py sums dist
      # In a private repository, this action needs GitHub Enterprise Cloud, and its failure would prevent the draft.
      - if: ${{ !github.event.repository.private }}
        uses: actions/attest-build-provenance@v3
        with: { subject-path: dist/* }
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." dist/*
        env:
          GH_TOKEN: ${{ github.token }}
