package labrpc

// What stands here in the course is replaced: this must never be compiled.
var _ = replaced
