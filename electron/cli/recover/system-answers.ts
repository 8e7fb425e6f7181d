/** Reads an answers file for the runs of an incident. */
import { z } from 'zod';
import { EngineError } from '../../contract/errors.ts';
import { parseYamlOrThrow } from '../../engine/base/files/read-yaml.ts';
import { Answers } from '../../engine/recovery/run/manager/answers.ts';
import { mergeAnswers } from '../../engine/recovery/run/manager/pending-inputs.ts';
import type { Session } from '../session.ts';

/** The answers at the top level apply to every system. */
const IncidentAnswers = Answers.extend({ systems: z.record(z.string(), Answers).optional() });

export type AnswersOf = (system: string) => Answers;

/** @throws EngineError `usage` if the file is invalid or names another system */
export function readSystemAnswers(session: Session, file: string | undefined, systems: readonly string[]): AnswersOf {
  const { shared, own } = readIncidentAnswers(session, file, systems);
  return (system) => mergeAnswers([shared, own[system] ?? {}]);
}

/** Returns the top level of the file, and the part of each system. Throws like `readSystemAnswers`. */
export function readIncidentAnswers(
  session: Session,
  file: string | undefined,
  systems: readonly string[],
): { shared: Answers; own: Record<string, Answers> } {
  if (file === undefined) return { shared: {}, own: {} };
  const { systems: own = {}, ...shared } = parseYamlOrThrow(IncidentAnswers, session.readText(file), file);
  const foreign = Object.keys(own).find((name) => !systems.includes(name));
  if (foreign !== undefined)
    throw new EngineError('usage', `${file} has answers for ${foreign}, which is not part of this recovery.`, {
      hint: `Its systems are: ${systems.join(', ')}.`,
    });
  return { shared, own };
}
