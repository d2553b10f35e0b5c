import assert from "node:assert/strict";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { projectRoot } from "../../../interfaces/utilities/project.ts";

/** One line of the reference lab, and a mistake that a student might write instead. */
type PlantedBug = { readonly file: string; readonly right: string; readonly wrong: string };

export const plantedBugs: Readonly<Record<string, PlantedBug>> = {
  "a clerk without ErrMaybe": {
    file: "kvraft1/client.go",
    right: "return rpc.ErrMaybe",
    wrong: "return rpc.ErrVersion",
  },
  "a clerk that trusts ErrWrongLeader": {
    file: "kvraft1/client.go",
    right: "isDoubtful = true",
    wrong: "isDoubtful = isDoubtful || !isAnswered",
  },
  "a persist() that saves nothing": {
    file: "raft1/raft.go",
    right: "rf.persister.Save(state.Bytes(), nil)",
    wrong: "",
  },
  "a read without the log": {
    file: "kvraft1/server.go",
    right: "done, isDone := kv.submit(Op{Get: args})",
    wrong: `_, isDone := kv.rf.GetState()
	kv.mu.Lock()
	defer kv.mu.Unlock()
	done := applied{get: kv.store.Get(*args)}`,
  },
  "a leader that answers before a majority has the entry": {
    file: "raft1/replication.go",
    right: "held := match[(len(match)-1)/2]",
    wrong: "held := match[len(match)-1]",
  },
};

const sources = join(projectRoot, "cluster/simulation/labs/testing");

/** Writes the reference lab into a new folder, laid out like a student's. `bug` is a key of `plantedBugs`. */
export function writeLab(folder: string, bug?: string): void {
  cpSync(join(sources, "own-lab"), folder, { recursive: true });
  if (bug === undefined) return;
  const { file, right, wrong } = plantedBugs[bug] ?? assert.fail(`no bug ${bug}`);
  editLab(folder, file, right, wrong);
}

/** Replaces the only occurrence of `before` in a file of the lab. */
export function editLab(folder: string, file: string, before: string, after: string): void {
  const text = readFileSync(join(folder, file), "utf8");
  assert.equal(text.split(before).length, 2, `${file} has this line once: ${before}`);
  writeFileSync(join(folder, file), text.replace(before, after));
}

/** The same in the layout used until 2024: clerks number their requests, and Raft's types are in its own package. */
export function writeOldLab(folder: string): void {
  cpSync(join(sources, "own-lab-2024"), folder, { recursive: true });
  cpSync(join(sources, "own-lab", "labgob"), join(folder, "labgob"), { recursive: true });
  for (const file of ["raft.go", "election.go", "replication.go"]) {
    const text = readFileSync(join(sources, "own-lab", "raft1", file), "utf8");
    const old = text
      .replace(/^.*"6\.5840\/(raftapi|tester1)"\n/gm, "")
      .replaceAll("raftapi.ApplyMsg", "ApplyMsg")
      .replaceAll("raftapi.Raft", "*Raft")
      .replaceAll("*tester.Persister", "*Persister");
    writeFileSync(join(folder, "raft", file), old);
  }
}
