name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 3 * * *'

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # Unlike the stage of `npm test`, this also fails if the registry does not respond.
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - run: node scripts/audit.mjs

  test:
    runs-on: ubuntu-24.04
    # Above the runner's own deadlines, at which it prints its results.
    timeout-minutes: ${{ github.event_name == 'schedule' && 250 || 85 }}
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      # The tests install PostgreSQL, etcd and other versions of Node.js from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # A test mounts a small volume in a user namespace.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - if: github.event_name != 'schedule'
        run: .ci/run
      - if: github.event_name == 'schedule'
        run: npm test -- --suite all --strict
