/** Compares a recovery key with its current value in a secret manager, which a command of the user prints. */
import { tmpdir } from 'node:os';
import { randomUUID } from 'node:crypto';
import { EngineError } from '../../../contract/errors.ts';
import { normalizeSecret } from '../../base/files/typed-secret.ts';
import { createRedactor } from '../../base/secrets/create-redactor.ts';
import { DISCARD } from '../../base/tool/run-quietly.ts';
import { listRoutedSets } from './backup-sets.ts';
import { locationsOfSet } from './backup-locations.ts';
import { type KeptBackups, KeySourceSetEvent } from './events.ts';
import { findEnrolledVersion } from './match-key.ts';
import type { RegisteredKey } from './register-state.ts';
import { type KeyRegisterHost, requireKey, toKeyEvent } from './register.ts';

const TIMEOUT_MS = 60_000;
const MAX_SETS = 10;

export interface SourceSetting {
  /** The user's whole environment, because the manager's client finds its login there. */
  env: Readonly<Record<string, string | undefined>>;
  signal: AbortSignal;
}

type Comparison = { result: 'same' | 'different' } | { result: 'not-checked'; detail: string };

/** @param copies Latest first. */
export function describeKept(set: string, copies: readonly { made_at: string }[]): KeptBackups | null {
  const latest = copies[0]?.made_at;
  const oldest = copies.at(-1)?.made_at;
  return latest === undefined || oldest === undefined ? null : { set, count: copies.length, oldest, latest };
}

/** Neither output is quoted, because either may have the value. */
async function compare(
  host: KeyRegisterHost,
  key: RegisteredKey,
  run: readonly string[],
  { env, signal }: SourceSetting,
): Promise<Comparison> {
  const chunks: Buffer[] = [];
  const outcome = await host.runTool({
    stages: [run],
    cwd: tmpdir(),
    env: Object.fromEntries(Object.entries(env).filter((entry): entry is [string, string] => entry[1] !== undefined)),
    marker: `key-source/${randomUUID()}`,
    timeoutMs: TIMEOUT_MS,
    redactor: createRedactor([]),
    output: DISCARD,
    okExitCodes: [0],
    takeStdout: (bytes) => void chunks.push(Buffer.from(bytes)),
    signal,
  });
  const printed = Buffer.concat(chunks);
  const secret = normalizeSecret(printed);
  try {
    const status = outcome.stages[0]?.exitCode;
    const failure =
      outcome.how === 'exited' ? `${run[0]} exited with ${status}` : (outcome.reason ?? 'it did not answer');
    if (!outcome.ok) return { result: 'not-checked', detail: failure.replace(/\.$/u, '').slice(0, 500) };
    if (secret.length === 0) return { result: 'not-checked', detail: `${run[0]} printed nothing` };
    const enrolled = await findEnrolledVersion([key], { secret }, { nodePath: host.nodePath, signal });
    return { result: enrolled === null ? 'different' : 'same' };
  } finally {
    for (const bytes of [secret, printed, ...chunks]) bytes.fill(0);
  }
}

/** The rotation was at some time before it was first noticed, so every backup up to then may need the old key. */
async function listKept(host: KeyRegisterHost, { key, compared }: RegisteredKey): Promise<KeptBackups[]> {
  if (compared?.result === 'different') return compared.older;
  const ofSystems = host.backups.listSystemBackups().filter(({ dataKeys }) => dataKeys.includes(key));
  const sets = new Map([...listRoutedSets(host, key), ...ofSystems].map(({ set }) => [set.samples ?? set.id, set]));
  const kept: KeptBackups[] = [];
  for (const set of [...sets.values()].slice(0, MAX_SETS)) {
    const place = locationsOfSet(set, false).at(-1)?.place;
    const copies = place === undefined ? [] : await host.backups.listRestorePoints(place);
    kept.push(...[describeKept(set.title, copies) ?? []].flat());
  }
  return kept;
}

export async function compareWithSource(
  host: KeyRegisterHost,
  key: RegisteredKey,
  run: readonly string[],
  setting: SourceSetting,
): Promise<void> {
  const comparison = await compare(host, key, run, setting);
  const older = comparison.result === 'different' ? await listKept(host, key) : [];
  host.journal.append(toKeyEvent('escrow.compared', { key: key.key, detail: '', ...comparison, older }));
}

/**
 * The command must print the enrolled key now. Otherwise a wrong command would later pass for a rotation.
 * @param run Null removes the command.
 * @throws EngineError `bad`
 */
export async function setKeySource(
  host: KeyRegisterHost,
  { key, run, by }: { key: string; run: string[] | null; by: string },
  setting: SourceSetting,
): Promise<void> {
  const registered = requireKey(host.registerState(), key);
  if (!KeySourceSetEvent.shape.run.safeParse(run).success)
    throw new EngineError('usage', 'The command is too long.', { hint: 'Put it into a script.' });
  const set = toKeyEvent('escrow.source', { key, run, by });
  if (run === null) return void host.journal.append(set);
  const comparison = await compare(host, registered, run, setting);
  if (comparison.result === 'not-checked')
    throw new EngineError('bad', `The command gave no value: ${comparison.detail}.`, {
      hint: 'Try it in a terminal first.',
    });
  if (comparison.result === 'different')
    throw new EngineError('bad', `The command does not print the enrolled key ${key}.`, {
      hint: 'It must print only the value. If it does, the key was rotated: escrow the new value first.',
    });
  host.journal.appendAll([set, toKeyEvent('escrow.compared', { key, result: 'same', detail: '', older: [] })]);
}
