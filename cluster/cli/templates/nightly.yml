# Runs campaign.yaml every night in shards, and merges them into one report: the artifact whitewater-report.
#
# Whitewater is not published on npm. Install it from a source that GitHub can reach, and commit package-lock.json.
# For a Git URL, npm 12 also needs allow-git=root in a committed .npmrc.
name: whitewater nightly

on:
  schedule: [{ cron: "17 2 * * *" }]
  workflow_dispatch:

permissions:
  contents: read

env:
  NIGHT: whitewater-runs/${{ github.run_id }}-${{ github.run_attempt }}

jobs:
  campaign:
    runs-on: ubuntu-latest # includes Docker
    timeout-minutes: 350
    strategy:
      fail-fast: false # a finding in one shard must not cancel the others
      matrix:
        part: [1, 2, 3, 4] # one number for each shard
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with: { node-version: 26, cache: npm }
      - run: npm ci && echo "$PWD/node_modules/.bin" >> "$GITHUB_PATH"
      # Whitewater uses earlier results to identify new findings and missed nightly runs, and to continue a search.
      - uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: |
            whitewater-runs/nights.jsonl
            whitewater-runs/*/campaign.json
            whitewater-runs/*/search.json
          key: whitewater-nights-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: whitewater-nights-
      # The job fails if the campaign has a finding or proves nothing. The report is in the step summary.
      # With exec and without npx, Whitewater receives the signal when the job is cancelled.
      - run: exec node_modules/.bin/whitewater campaign campaign.yaml --driver docker --shard "${{ matrix.part }}/${{ strategy.job-total }}" --no-notify --budget 5h --out "$NIGHT"
      # history.jsonl keeps any secret that the system returned, so only history.masked.jsonl is uploaded.
      # A finished run without that copy has no secret in its history, which this step links under the uploaded name.
      - if: always()
        run: |
          mkdir -p whitewater-runs
          find whitewater-runs -name history.jsonl -execdir test -e result.json -a ! -e history.masked.jsonl \; -execdir ln {} history.masked.jsonl \;
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        if: always()
        with:
          name: whitewater-shard-${{ matrix.part }}
          overwrite: true
          path: |
            ${{ env.NIGHT }}
            !whitewater-runs/**/history.jsonl
          # A run needs its copies of files such as .env. Whitewater masks only the secrets that it recognizes in them.
          include-hidden-files: true

  # This job gives the campaign's verdict. Only it can see a missing shard, or a state that no shard reached.
  merge:
    needs: campaign
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: |
            whitewater-runs/nights.jsonl
            whitewater-runs/*/campaign.json
            whitewater-runs/*/search.json
          key: whitewater-nights-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: whitewater-nights-
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: whitewater-shard-*
          path: ${{ runner.temp }}/shards
      # With only one artifact, the download has no subfolder for it.
      - run: |
          shards=("$RUNNER_TEMP"/shards/*)
          if [ -e "$RUNNER_TEMP/shards/campaign.json" ]; then shards=("$RUNNER_TEMP/shards"); fi
          node_modules/.bin/whitewater merge "${shards[@]}" --notify campaign.yaml --out "$NIGHT"
        env:
          PING_URL: ${{ secrets.PING_URL }} # for `ping` in the campaign file
      # nights.jsonl has a summary of each earlier campaign, so the next one needs only the files of this one.
      - if: always()
        run: if [ -e "$NIGHT/campaign.json" ]; then find whitewater-runs -mindepth 1 -maxdepth 1 -type d ! -path "$NIGHT" -exec rm -r {} +; fi
      - uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        if: always()
        with:
          path: |
            whitewater-runs/nights.jsonl
            whitewater-runs/*/campaign.json
            whitewater-runs/*/search.json
          key: whitewater-nights-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        if: always()
        with:
          name: whitewater-report
          overwrite: true
          path: |
            ${{ env.NIGHT }}
          include-hidden-files: true
