import { editLab, writeLab, writeOldLab } from "./write-lab.ts";

// Correct solutions that rely on a property of the course's tester.

/** A 2024 lab whose clerks take their ids from a package-level counter. It relies on one process for all clerks. */
export function writeCounterIdLab(folder: string): void {
  writeOldLab(folder);
  for (const file of ["kvraft/client.go", "kvsrv/client.go"]) {
    editLab(folder, file, '\t"crypto/rand"\n\t"math/big"\n', "");
    editLab(folder, file, "func MakeClerk", "var lastId int64\n\nfunc MakeClerk");
    editLab(folder, file, "id, _ := rand.Int(rand.Reader, big.NewInt(1<<62))", "lastId++");
    editLab(folder, file, "id.Int64()", "lastId");
  }
}

/** A 2025 lab whose clerks follow a hint with the leader's index. It relies on the order of the server list. */
export function writeLeaderHintLab(folder: string): void {
  writeLab(folder);
  const edit = (file: string, before: string, after: string) =>
    editLab(folder, file, before, after);
  // The hint is the leader's index plus 1, and 0 while no leader is known.
  edit("raft1/raft.go", "type Entry struct", "var Hint atomic.Int32\n\ntype Entry struct");
  edit("raft1/raft.go", '\t"sync"\n', '\t"sync"\n\t"sync/atomic"\n');
  edit(
    "raft1/replication.go",
    "type AppendArgs struct {",
    "type AppendArgs struct {\n\tHint int32",
  );
  edit("raft1/replication.go", "AppendArgs{", "AppendArgs{int32(rf.me + 1), ");
  edit(
    "raft1/replication.go",
    "\tif args.Before >= len",
    "\tHint.Store(args.Hint)\n\tif args.Before >= len",
  );
  edit("kvsrv1/rpc/rpc.go", "struct{ Err Err }", "struct {\n\tErr Err\n\tHint int32\n}");
  edit("kvsrv1/rpc/rpc.go", "type GetReply struct {", "type GetReply struct {\n\tHint int32");
  for (const reply of ["*reply = done.get", "*reply = done.put"]) {
    edit("kvraft1/server.go", reply, `${reply}\n\treply.Hint = raft.Hint.Load()`);
  }
  const follow =
    "ck.askNext()\n\t\tif reply.Hint > 0 {\n\t\t\tck.leader = int(reply.Hint) - 1\n\t\t}";
  for (const next of ["func (ck *Clerk) Put", "func (ck *Clerk) askNext"]) {
    edit("kvraft1/client.go", `ck.askNext()\n\t}\n}\n\n${next}`, `${follow}\n\t}\n}\n\n${next}`);
  }
}
