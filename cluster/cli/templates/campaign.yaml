# Every workload under each kind of harm, with seed after seed: whitewater campaign campaign.yaml --dry-run
name: campaign
summary: what is played every night

# Paths beside this file, or names of what comes with Whitewater (whitewater list workloads). A system file is one, too.
workloads: [workload.yaml]
schedules: [own, partitions, crashes] # whitewater list schedules; own: what the workload says itself
seeds: { count: 20 } # new random seeds for each campaign, recorded for replay; 1..20 always runs the same ones
budget: 5h # no run begins later; what is left out is told
# maxVacuous: 20% # the share of runs that may prove nothing in a campaign that passes

# A canary: this planted bug has to be found, or the night proves nothing and says so. Of a system of yours take a
# copy in a weak configuration instead, such as one that does not sync its disk.
bugs: [none, M20]
expect: { M20: invalid }

# Of a system file: the old version against the next one, side by side.
# images: [store:2.3, store:2.4]

# Called after a night that tested something: the service raises an alarm when nobody calls. From the environment.
# ping: ${secret.PING_URL}
# notify: { slack: "${secret.SLACK_URL}" } # gets the sentence of each new finding; or json
