#!/usr/bin/env bash
# `smoke-test.sh COMMAND…` waits for a cluster on the ports 6100 and 6200, loads its console, and reads a write at another node.
# COMMAND starts the CLI, and CONFMAN_KEY has an administrator's key.
set -euo pipefail

for url in http://127.0.0.1:{6100/health/ready,6200/health/ready,6100/sign-in}; do
  curl -fsS --retry 60 --retry-delay 1 --retry-all-errors -o /dev/null "$url"
done
"$@" put shop greeting hello --endpoint http://127.0.0.1:6100
test "$("$@" get shop greeting --consistency linearizable --endpoint http://127.0.0.1:6200)" = hello
