// Results of earlier releases name a flag and a schedule that have since been renamed. Their readers replace both, so that a
// report's commands still run and an interrupted campaign still resumes.

export function currentSchedule(name: string): string {
  return name === "late-answers" ? "delayed-messages" : name;
}

export function currentCommand(command: string): string {
  return command
    .replace(" --subject ", " --system ")
    .replace(/(?<= --nemesis )\S+/, currentSchedule);
}
