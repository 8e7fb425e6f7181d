/** Reads an answers file for the runs of an incident. */
import { z } from 'zod';
import { EngineError } from '../../contract/errors.ts';
import { parseYamlOrThrow } from '../../engine/base/files/read-yaml.ts';
import { Answers, AnswersFile } from '../../engine/recovery/run/manager/answers.ts';
import { mergeAnswers } from '../../engine/recovery/run/manager/pending-inputs.ts';
import type { Session } from '../session.ts';
import { resolveServerPart } from '../../engine/data-folder/open/server-parts.ts';

/** The answers at the top level apply to every system. */
const IncidentAnswers = AnswersFile.extend({ systems: z.record(z.string(), Answers).optional() });

export type AnswersOf = (system: string) => Answers;
type PackageConsent = z.infer<typeof AnswersFile>['install_packages'];

/** @throws EngineError `usage` if the file is invalid or names another system */
export function readSystemAnswers(
  session: Session,
  file: string | undefined,
  systems: readonly string[],
): { answersOf: AnswersOf; packages: PackageConsent } {
  const { shared, own, packages } = readIncidentAnswers(session, file, systems);
  return { answersOf: (system) => mergeAnswers([shared, own[system] ?? {}]), packages };
}

/** Returns the top level of the file, and the part of each system. Throws like `readSystemAnswers`. */
export function readIncidentAnswers(
  session: Session,
  file: string | undefined,
  systems: readonly string[],
): { shared: Answers; own: Record<string, Answers>; packages?: PackageConsent } {
  if (file === undefined) return { shared: {}, own: {} };
  const {
    systems: named = {},
    install_packages: packages,
    ...shared
  } = parseYamlOrThrow(IncidentAnswers, session.readText(file), file);
  const resolve = (name: string): string =>
    systems.includes(name) ? name : resolveServerPart(session.reader().library, name, systems);
  const groups = [...Map.groupBy(Object.entries(named), ([name]) => resolve(name))];
  const own = Object.fromEntries(
    groups.map(([system, parts]) => [system, mergeAnswers(parts.map(([, part]) => part))]),
  );
  const foreign = Object.keys(own).find((name) => !systems.includes(name));
  if (foreign !== undefined)
    throw new EngineError('usage', `${file} has answers for ${foreign}, which is not part of this recovery.`, {
      hint: `Its systems are: ${systems.join(', ')}.`,
    });
  return { shared, own, packages };
}
