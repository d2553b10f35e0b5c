package kvraft

// Gid is the servers' group id, which the 2026 labs use.
const Gid = 0
