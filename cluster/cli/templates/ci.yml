# Runs workload.yaml with a new seed on every push and every night, and saves the reports.
#
# Whitewater is not published on npm, so a package with this name there would belong to someone else.
# Install it from a source that GitHub can reach, and commit package.json and package-lock.json:
#   npm install --save-dev ./whitewater-2.0.0.tgz    a tarball in this repository, made by npm pack in a clone of Whitewater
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
    runs-on: ubuntu-latest # includes Docker
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with: { node-version: 26, cache: npm }
      - run: npm ci && echo "$PWD/node_modules/.bin" >> "$GITHUB_PATH"
      # The job fails if the run finds an anomaly or proves nothing.
      # With exec and without npx, Whitewater receives the signal when the job is cancelled.
      - run: exec node_modules/.bin/whitewater run workload.yaml --driver docker --out whitewater-runs/ci
      # history.jsonl keeps any secret that the system returned, so only history.masked.jsonl is uploaded.
      # A finished run without that copy has no secret in its history, which this step links under the uploaded name.
      - if: always()
        run: |
          mkdir -p whitewater-runs
          find whitewater-runs -name history.jsonl -execdir test -e result.json -a ! -e history.masked.jsonl \; -execdir ln {} history.masked.jsonl \;
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        if: always()
        with:
          name: whitewater
          path: |
            whitewater-runs
            !whitewater-runs/**/history.jsonl
          # A run needs its copies of files such as .env. Whitewater masks only the secrets that it recognizes in them.
          include-hidden-files: true
