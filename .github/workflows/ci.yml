name: ci
on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    name: Fast tests and linters, without root
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/prepare
        with:
          packages: all
      - run: npm test
      - run: npm run lint

  all:
    name: Every test file (${{ matrix.shard }})
    strategy:
      fail-fast: false
      matrix:
        shard: [1/16, 2/16, 3/16, 4/16, 5/16, 6/16, 7/16, 8/16, 9/16, 10/16, 11/16, 12/16, 13/16, 14/16, 15/16, 16/16]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/prepare
        with:
          packages: all
      - run: sudo --preserve-env env "PATH=$PATH" npm run test:all -- --shard=${{ matrix.shard }}
        env:
          BLACKSTART_PICTURES: 1
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: screenshots-${{ strategy.job-index }}
          path: screenshots
          if-no-files-found: ignore

  long:
    name: Version matrices, soak tests and variants (${{ matrix.shard }})
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || github.ref_type == 'tag'
    strategy:
      fail-fast: false
      matrix:
        shard: [1/8, 2/8, 3/8, 4/8, 5/8, 6/8, 7/8, 8/8]
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/prepare
        with:
          packages: all
      - run: sudo --preserve-env env "PATH=$PATH" npm test -- long --shard=${{ matrix.shard }}

  portable:
    name: Tests that need no Linux (${{ matrix.os }})
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/prepare
      - run: npm test -- portable

  shipping:
    name: The packaged app (${{ matrix.os }})
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025] # on Linux it is part of npm run test:all
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/prepare
      - run: npm run test:shipping

  package:
    name: Build and start the packages
    if: github.ref_type == 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    env:
      # Without the variable and the secret the packages are not signed, and the build says so.
      BLACKSTART_RELEASE_VKEY: ${{ vars.BLACKSTART_RELEASE_VKEY }}
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/prepare
      - name: The tag is the version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - run: sudo apt-get install -y --no-install-recommends rpm
      - name: Build
        env:
          SIGNING_KEY: ${{ secrets.BLACKSTART_SIGNING_KEY }}
        run: |
          if [ -n "$SIGNING_KEY" ]; then
            export BLACKSTART_SIGNING_KEY="$RUNNER_TEMP/signing-key"
            (umask 077 && printf '%s\n' "$SIGNING_KEY" > "$BLACKSTART_SIGNING_KEY")
          fi
          unset SIGNING_KEY
          npm run package -- deb rpm
      - run: npm pack --pack-destination release/shipping/dist
      - run: sh scripts/start-packages.sh release/started release/shipping/dist/*.{deb,rpm,tgz}
      - run: cp release/shipping/dist/*.cdx.json release/started
      - uses: actions/upload-artifact@v4
        with:
          name: started-packages
          path: release/started
          if-no-files-found: error

  release:
    name: Attach the packages to the tag
    needs: [test, all, long, portable, shipping, package]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: started-packages
      - run: sha256sum -- blackstart* > SHA256SUMS
      - uses: actions/attest-build-provenance@v3
        with:
          subject-checksums: SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes -- blackstart* SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
