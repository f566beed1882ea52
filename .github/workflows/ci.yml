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
  # Unlike the stage of `.ci/run`, this also fails if the registry does not respond.
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - run: node scripts/audit.mjs

  # Builds on the real base image, and reads a write at another node.
  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    env:
      COMPOSE_FILE: deploy/compose.yaml
      CONFMAN_KEY: confman_only-to-try-it-out
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: docker build -f deploy/Dockerfile -t confman .
      - run: docker compose up --no-build --wait --wait-timeout 120
      - run: .github/smoke-test.sh docker run --rm --network host -e CONFMAN_KEY confman
      - if: failure()
        run: docker compose logs

  test:
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        # The oldest Node.js and that of the image load different SQLite drivers.
        # The long suite packs the product for all versions, which only the oldest can do.
        node: ${{ fromJSON(github.event_name == 'schedule' && '["oldest"]' || '["oldest", "image"]') }}
    # Above the runner's own deadlines, at which it prints its results.
    timeout-minutes: ${{ github.event_name == 'schedule' && 340 || 85 }}
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade tests build earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - id: image
        run: |
          version=$(grep -m 1 -oP '^FROM node:\K[0-9.]+' deploy/Dockerfile)
          echo "node=$version" >> "$GITHUB_OUTPUT"
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node == 'image' && steps.image.outputs.node || 20 }}
      # The tests install PostgreSQL, etcd and other versions of Node.js from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # A test mounts a small volume in a user namespace.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - if: github.event_name != 'schedule'
        run: .ci/run
      # Every test, with more seeds and with new ones that follow from the date.
      - if: github.event_name == 'schedule'
        run: |
          export CONFMAN_SEED_DATE
          CONFMAN_SEED_DATE=$(date -u +%F)
          status=0
          for suite in static quick ci long; do npm test -- --suite "$suite" --strict || status=1; done
          exit "$status"
      # The duration of each test and file. `node scripts/timings.mjs FOLDER` summarizes them.
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.node }}
          path: .build/${{ github.event_name == 'schedule' && 'reports' || 'ci-reports' }}
          include-hidden-files: true
