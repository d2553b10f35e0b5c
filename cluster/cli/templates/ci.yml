# Plays workload.yaml at every push and every night, each time with a new seed, and keeps the reports.
#
# Whitewater is not on npm, and whatever came from there under this name would be somebody else's. So package.json has to
# name it by what GitHub can reach, and package-lock.json has to be committed too:
#   npm install --save-dev ./whitewater-0.1.0.tgz    a tarball in this repository: npm pack makes it in a checkout of Whitewater
#   npm install --save-dev git+https://...           or a Git URL; npm 12 needs allow-git=root in a committed .npmrc
name: whitewater

on:
  push:
  schedule: [{ cron: "17 2 * * *" }]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-latest # has Docker, for the nodes
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with: { node-version: 22, cache: npm }
      - run: npm ci && echo "$PWD/node_modules/.bin" >> "$GITHUB_PATH"
      # An anomaly ends the job as failed, and so does a run that proved nothing.
      # With exec and without npx, Whitewater receives the signal when the job is cancelled.
      - run: exec node_modules/.bin/whitewater run workload.yaml --driver docker --out whitewater-runs/ci
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        if: always()
        with: { name: whitewater, path: whitewater-runs }
