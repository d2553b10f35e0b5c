# See leftover-role.md.
name: redmine-leftover-role
summary: a user who is removed from a group keeps its role in a private project
system: ./groups.yaml
duration: 2m
operations: [{ f: grantRole }, { f: leaveGroup }]
trials: { only: ["grantRole+leaveGroup"] }
check: [{ checker: trials }]
