import { type AnomalyClassText, checkers } from "porcupine-ts";

/** The classes that checkers declare. A page gets this value as JSON, so that its script does not contain the checkers. */
export const declaredClasses: Readonly<Record<string, AnomalyClassText>> = Object.fromEntries(
  Object.values(checkers).flatMap(({ anomalyClasses = {} }) => Object.entries(anomalyClasses)),
);
