/** Lists the prerequisites for recovering each system, and the sources that can provide them. */
import { statSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, resolve } from 'node:path';
import type { SecretSource, SecretSpec } from '../../../contract/front-matter.ts';
import type { Keeper } from '../../../contract/paper-alone.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { SNAPSHOT_KEY } from '../../../contract/snapshot.ts';
import type { Backup } from '../../../contract/system.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { fillForDisplay } from '../../recovery/run/rules/template-variables.ts';
import { resolveParams } from '../../runbooks/format/params.ts';
import { variablesIn } from '../../runbooks/format/template.ts';

/** For `paper`, `name` is the id of an escrowed key. */
export type NeedSource = Keeper | { kind: 'paper' | 'laptop'; name: string };

export interface Need {
  /** A noun phrase for messages, for example "secret backup_passphrase". */
  what: string;
  /** Any one source is sufficient. Empty if no location has been recorded. */
  ways: NeedSource[];
  /** Set for a secret that Blackstart cannot locate itself, or whose location the user has recorded. */
  asked?: { secret: string; title: string; kept: Keeper[] };
}

export interface SystemNeeds {
  system: string;
  title: string;
  needs: Need[];
}

export interface KnownWays {
  dataDir: string;
  isEscrowed(key: string): boolean;
  isInKeychain(name: string): boolean;
  keptOf(system: string, secret: string): Keeper[];
}

export const THIS_LAPTOP: NeedSource = { kind: 'laptop', name: 'this laptop' };

export function listRecoveryNeeds(runbooks: readonly Runbook[], known: KnownWays): SystemNeeds[] {
  return [...Map.groupBy(runbooks, ({ front }) => front.system)].map(([system, own]) => {
    const needs = own.flatMap((runbook) => needsOf(runbook, known));
    const title = own.find((one) => one.system !== undefined)?.system?.definition.title ?? system;
    return { system, title, needs: [...new Map(needs.map((need) => [need.what, need])).values()] };
  });
}

function needsOf(runbook: Runbook, known: KnownWays): Need[] {
  const builtIns = { runbook_dir: dirname(resolve(runbook.path)), data_dir: known.dataDir };
  const { questions } = resolveParams(runbook, {}, 'live', { builtIns });
  const usual = Object.fromEntries(questions.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])));
  const fill = (text: string): string =>
    fillForDisplay(text, { values: { ...usual, ...builtIns }, captures: new Set() });
  const secrets = Object.entries(runbook.front.secrets ?? {}).filter(
    ([name, spec]) => !isProducedByRun(runbook, name, spec),
  );
  return [
    ...secrets.map(([secret, { sources, prompt = secret }]): Need => {
      const found = sources.flatMap((source) => waysOfSource(source, known, (file) => pathOf(runbook, fill(file))));
      const kept = known.keptOf(runbook.front.system, secret);
      const isAsked = kept.length > 0 || !found.some(({ kind }) => kind === 'paper');
      return {
        what: secret === SNAPSHOT_KEY ? 'the snapshot key' : `secret ${secret}`,
        ways: [...found, ...kept],
        ...(isAsked ? { asked: { secret, title: fill(prompt), kept } } : {}),
      };
    }),
    ...Object.entries(runbook.system?.definition.backups ?? {}).flatMap(([name, backup]) =>
      servicesOfBackup(runbook, backup, fill).map((service): Need => ({
        what: `backup ${name}`,
        ways: [{ kind: 'system', name: service }],
      })),
    ),
  ];
}

/**
 * Returns true if a step reads the secret from the system, or if it is among the files that an earlier step restores.
 */
function isProducedByRun({ steps }: Runbook, name: string, { sources }: SecretSpec): boolean {
  const isOfRun = (variable: string): boolean => variable === 'run_dir' || variable.startsWith('place.');
  return (
    steps.some(({ block }) => block.kind === 'secret' && block.secret === name && block.run !== undefined) ||
    sources.some((source) => source !== 'prompt' && 'file' in source && variablesIn(source.file).some(isOfRun))
  );
}

function waysOfSource(source: SecretSource, known: KnownWays, pathOfFile: (file: string) => string): NeedSource[] {
  if (source === 'prompt') return [];
  const [service] = source.needs_alive ?? [];
  if (service !== undefined) return [{ kind: 'system', name: service }];
  if ('escrow' in source) return known.isEscrowed(source.escrow) ? [{ kind: 'paper', name: source.escrow }] : [];
  if ('keychain' in source) return known.isInKeychain(source.keychain) ? [THIS_LAPTOP] : [];
  return 'file' in source && isOnLocalDisk(pathOfFile(source.file), known.dataDir) ? [THIS_LAPTOP] : [];
}

const pathOf = (runbook: Runbook, file: string): string =>
  file.startsWith('~/') ? resolve(homedir(), file.slice(2)) : resolve(dirname(runbook.path), file);

/** A file on another device may be on a USB drive or on a server that is unavailable during an incident. */
function isOnLocalDisk(path: string, dataDir: string): boolean {
  const deviceOf = (one: string): number | null => attempt(() => statSync(one).dev) ?? null;
  const device = deviceOf(path);
  return device !== null && [dataDir, homedir()].some((own) => deviceOf(own) === device);
}

/**
 * A backup stored on the system's own server is lost with that server. A second location removes the dependency on the
 * first.
 */
function servicesOfBackup({ front, system }: Runbook, backup: Backup, fill: (text: string) => string): string[] {
  if (backup.or_at !== undefined) return [];
  const host = /^sftp:(?:\/\/)?(?:[^@/]+@)?([^:/]+)/u.exec(fill(backup.at))?.[1];
  const isOnOwnServer = Object.values(system?.definition.places ?? {}).some(
    (place) => typeof place === 'object' && 'ssh' in place && fill(place.ssh).split('@').at(-1) === host,
  );
  return isOnOwnServer ? [front.system] : (backup.needs_alive ?? []).slice(0, 1);
}
