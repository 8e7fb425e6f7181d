import { InvalidArgumentError } from 'commander';
import { existsSync } from 'node:fs';
import type { z } from 'zod';
import { EngineError } from '../contract/errors.ts';
import { parseTypedDuration, parseTypedPeriod } from '../contract/typed-duration.ts';
import { capitalize, toSentence } from '../contract/wording.ts';
import { isFolder } from '../engine/base/files/file-access.ts';
import { hintForMissing } from '../engine/base/files/path-hint.ts';
import { parseIncidentTime } from '../engine/recovery/incident/incident-times.ts';

export const BY_OPTION = ['--by <name>', 'your name, recorded in the audit log (default: your username)'] as const;
export const TRUST_OPTION = [
  '--trust <vkey>',
  'signer’s public key or key file, such as keys/device.vkey in their data folder',
] as const;

export const TIME_OPTION = [
  '--time <time>',
  'point in time to recover to, with a time zone; without a WAL archive, the latest backup before it is used',
] as const;

/** Returns an RFC 3339 timestamp in UTC. Throws like `parseDayOption`. */
export const parseTimeOption = (option: string, text: string | undefined): string | undefined =>
  parseIncidentTime(option, text, Date.now()) ?? undefined;

/** A commander option parser that returns the duration in runbook format. */
export const typedDuration = (text: string): string =>
  requireAmount(parseTypedDuration(text), 'duration such as 30m or 4h');

/** Like `typedDuration`, but also accepts months and years. */
export const typedPeriod = (text: string): string =>
  requireAmount(parseTypedPeriod(text), 'period such as 90d, 6mo or 7y');

function requireAmount(amount: string | null, expected: string): string {
  if (amount === null) throw new InvalidArgumentError(`Expected a ${expected}.`);
  return amount;
}

/** Returns a commander option parser for integers in the given range. */
export function wholeNumber(least = 0, most = 999_999): (text: string) => number {
  return (text) => {
    if (/^\d+$/u.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
    throw new InvalidArgumentError(`Expected an integer from ${least} to ${most}.`);
  };
}

export function appendParam(text: string, all: Record<string, string> = {}): Record<string, string> {
  const at = text.indexOf('=');
  if (at < 1) throw new InvalidArgumentError('Expected NAME=VALUE.');
  return { ...all, [text.slice(0, at)]: text.slice(at + 1) };
}

/** @throws EngineError `usage` with `refusal` as the message and the valid choices as the hint */
export function parseChoice<T extends string>({ options }: { options: T[] }, text: string, refusal: string): T {
  const choice = options.find((option) => option === text);
  if (choice === undefined) throw new EngineError('usage', refusal, { hint: `Use one of: ${options.join(', ')}.` });
  return choice;
}

/** @throws EngineError `usage` with the validation error as the hint */
export function parseValue<T>(schema: z.ZodType<T>, option: string, text: string): T {
  const { data, error } = schema.safeParse(text);
  if (error === undefined) return data;
  throw new EngineError('usage', `Invalid value "${text}" for ${option}.`, {
    hint: toSentence(capitalize(error.issues[0]?.message ?? 'correct the value')),
  });
}

/** @throws EngineError `not-found` if the path does not exist, or `usage` if it is a file */
export function requireFolder(path: string, hintForFile = 'Specify its parent folder.'): string {
  if (isFolder(path)) return path;
  throw existsSync(path)
    ? new EngineError('usage', `${path} is a file, not a folder.`, { hint: hintForFile })
    : new EngineError('not-found', `The folder ${path} does not exist.`, { hint: hintForMissing(path) });
}
