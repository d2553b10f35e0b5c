# A campaign runs every workload with every schedule and seed.
# Preview the matrix: npx whitewater campaign campaign.yaml --dry-run
name: campaign
summary: the nightly campaign

# Workload or system files, relative to this file, or built-in workloads (npx whitewater list workloads).
# With --driver sim, search-raft-kv lets each seed choose the cluster size, options and load.
workloads: [workload.yaml]
schedules: [own, partitions, crashes] # npx whitewater list schedules; own is the workload's own schedule
seeds: { count: 20 } # new random seeds for each campaign, recorded for replay; 1..20 always runs the same ones
budget: 5h # no run starts after this time; the report lists the skipped runs
keep: { valid: 14 campaigns, size: 20GB, failures: until noted } # deletes old runs; a failed run stays until you note its finding
# shrink: 10% # limits the time for shrinking new findings, or off; by default, they go before further seeds
# maxVacuous: 20% # the campaign fails if more of its runs prove nothing

# A canary: the campaign must detect this planted bug, or its verdict is vacuous. For your own system, use a
# copy of the system file with a weak configuration instead, such as one without fsync.
# With M28, an isolated leader serves stale reads. Detecting it takes a partition and the check of the history.
bugs: [none, M28]
expect: { M28: invalid }

# For a system file: compare two versions.
# images: [store:2.3, store:2.4]

# A heartbeat URL, requested after each campaign that tested something. Your monitor alerts you if the requests stop.
# ${secret.NAME} reads an environment variable.
# ping: ${secret.PING_URL}
# notify: { slack: "${secret.SLACK_URL}" } # receives the verdict and new findings; use json for other webhooks
