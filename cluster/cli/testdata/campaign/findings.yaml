# The findings of this campaign, by name. Replace the notes with your own, such as "known, ticket 123" or "fixed in v2.3".
# To show your notes in later campaigns, copy this file to whitewater-findings.yaml next to the folder that holds the campaigns.
# With --baseline FILE, a campaign fails only for findings that are not in FILE, or whose note starts with "fixed".
kvsrv with K1, stale write: seen in 1 of 1 runs since 2026-12-27
