import { spawn } from "node:child_process";
import { Agent } from "node:http";
import { Duplex } from "node:stream";

/**
 * An HTTP agent that reaches an engine over SSH, as the `docker` command does. The user's `ssh`, with its keys, known hosts
 * and settings, starts `docker system dial-stdio` on the remote host.
 */
export function createSshAgent(address: string): Agent {
  const agent = new Agent();
  agent.createConnection = () => dial(address);
  return agent;
}

function dial(address: string): Duplex {
  const { username, hostname, port } = new URL(address);
  const options = [
    ...["-T", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10"],
    ...(username === "" ? [] : ["-l", decodeURIComponent(username)]),
    ...(port === "" ? [] : ["-p", port]),
  ];
  const ssh = spawn("ssh", [...options, "--", hostname, "docker", "system", "dial-stdio"]);
  const socket = new Duplex({
    read: () => void ssh.stdout.resume(),
    // Ignore write errors, because the exit of ssh reports the cause.
    write: (chunk, _encoding, done) => void ssh.stdin.write(chunk, () => done()),
    final: (done) => void ssh.stdin.end(() => done()),
    destroy(error, done) {
      ssh.kill();
      done(error);
    },
  });
  let complaint = "";
  ssh.stderr.on("data", (text) => {
    complaint = `${complaint}${text}`.slice(-500);
  });
  ssh.stdout.on("data", (bytes) => {
    if (!socket.push(bytes)) ssh.stdout.pause();
  });
  // The exit of ssh reports the cause.
  ssh.stdin.on("error", () => undefined);
  ssh.on("error", (error) => socket.destroy(error));
  ssh.on("close", (code) => {
    if (code === 0) socket.push(null);
    else
      socket.destroy(
        new Error(`ssh ${hostname}: ${complaint.trim() || `exited with code ${code}`}`),
      );
  });
  // Node's HTTP client calls `destroySoon` once a response is complete.
  return Object.assign(socket, { destroySoon: () => socket.destroy() });
}
