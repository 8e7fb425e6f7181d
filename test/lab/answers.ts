/** Answers file for an unattended run. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { giveToLab } from './lab-account.ts';
import type { RehearsalPlace } from './rehearsal.ts';

export interface Answers {
  decisions?: Readonly<Record<string, string>>;
  confirmations?: Readonly<
    Record<string, { note?: string; evidence?: readonly string[]; checklist?: readonly boolean[] }>
  >;
  approvals?: Readonly<Record<string, readonly { by: string; credential_env: string }[]>>;
  /** Confirmation text to type, keyed by step. */
  point_of_no_return?: Readonly<Record<string, string>>;
  failures?: Readonly<Record<string, readonly object[]>>;
  attestations?: Readonly<Record<string, { by: string; note: string }>>;
}

/** Writes the answers file where the lab account can read it, and returns its path. */
export function writeAnswers(place: RehearsalPlace, answers: Answers): string {
  const path = join(place.folder, 'answers.yaml');
  // JSON is valid YAML.
  writeFileSync(path, JSON.stringify(answers, null, 2));
  giveToLab(path);
  return path;
}

/** Returns a checklist answer with `count` items, all checked. */
export function ticked(count: number): boolean[] {
  return Array.from({ length: count }, () => true);
}

/** Returns the typed confirmation for each step, which is the step's own ID. */
export function typed(...ids: string[]): Record<string, string> {
  return Object.fromEntries(ids.map((id) => [id, id]));
}
