name: check
on:
  push: { branches: [main] }
  pull_request:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - run: npm run check
        env: { WHITEWATER_REQUIRE_DOCKER: "1", CHROMIUM: /usr/bin/google-chrome }

  faults:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - run: .ci/install
      - run: exec node cluster/cli/whitewater.mjs run workloads/kv-contended.yaml --driver docker --out run
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        if: always()
        with: { name: run, path: run }
