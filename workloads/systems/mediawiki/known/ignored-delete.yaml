# See ignored-delete.md.
name: mediawiki-ignored-delete
summary: the API acknowledges a deletion, but the page stays if it is protected at the same time
system: ./pages.yaml
duration: 2m
operations: [{ f: protect }, { f: delete }]
trials: { only: ["protect+delete@protect:mediawiki:mariadb:COMMIT 2c0d:1:blocks:SELECT page de4f:1"] }
check: [{ checker: trials }]
