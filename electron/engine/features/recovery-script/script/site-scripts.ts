/**
 * Writes one recovery script for each server or cluster. The printed plan has its checksum, so it contains nothing that
 * changes with a newer snapshot, backup or kit. It reaches those files through the signature of the kit.
 */
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { CopiedBackup } from '../../../runbooks/kit/kit-contents.ts';
import { quoteAll, toOneLine } from '../../../script-writer/shell-syntax.ts';
import type { SystemSteps } from '../system-steps.ts';
import { formatProcedure, quoteText } from './format-steps.ts';
import { findFreeName } from '../../../base/platform/free-name.ts';

const DIALOGUE = scriptFile(new URL('./dialogue.sh', import.meta.url));
const SESSION = scriptFile(new URL('./session.sh', import.meta.url));
const RECOVER = scriptFile(new URL('./recover.sh', import.meta.url));

/** The DER encoding of an Ed25519 public key starts with these bytes. */
const ED25519_PREFIX = Buffer.from('302a300506032b6570032100', 'hex');

export const ROTATE_SECRETS =
  'After an attack, every secret of the old site counts as stolen, and the new site has the same ones. Before the cutover, rotate the passwords, API tokens, SSH keys, TLS and CA keys, and the credentials of the backup storage. Do not simply replace a master key: its data must be re-encrypted.';

/** None of them may hold a secret, because sudo logs their values. */
const KEPT_VARIABLES = ['SSH_AUTH_SOCK', 'SSH_OPTIONS', 'KUBECONFIG'].map((name) => `${name}="$${name}"`).join(' ');

/** Starts a script as root. sudo-rs ignores `-E`, and that of Debian 13 also ignores `--preserve-env` with names. */
export const startCommand = (file: string): string => `sudo -H env ${KEPT_VARIABLES} bash ${file}`;

export interface ScriptedSystem extends Pick<SystemSteps, 'procedures' | 'programs'> {
  id: string;
  site: string | null;
  isWholeServer: boolean;
}

interface ScriptKeys {
  /** The verifier key of the kit's signer. */
  signer: string;
  /** The number of shares that open the kit. */
  threshold: number;
}

function toPublicKey(vkey: string): string {
  const typed = Buffer.from(vkey.split('+').slice(2).join('+'), 'base64');
  return Buffer.concat([ED25519_PREFIX, typed.subarray(1)]).toString('base64');
}

const listRebuilds = ({ procedures }: ScriptedSystem): string[] =>
  procedures.flatMap(({ isRebuild, runbook }) => (isRebuild ? runbook : []));

function formatScript(file: string, systems: readonly ScriptedSystem[], { signer, threshold }: ScriptKeys): string {
  const defaults = systems.flatMap((system) => listRebuilds(system).slice(0, 1));
  const [wholeServer = ''] = systems.filter(({ isWholeServer }) => isWholeServer).flatMap(listRebuilds);
  const usage = [
    'Recovers without Blackstart. Run it as root on a Linux computer that reaches the backups and the target.',
    ...(defaults.length === 0 ? [] : [`  bash ${file}           rebuilds every system on a new server or cluster`]),
    `  bash ${file} RUNBOOK   runs one of these runbooks, or several rebuilds:`,
    ...systems
      .flatMap(({ procedures }) => procedures)
      .map((one) => `    ${one.runbook}: ${one.title}. ${one.scenario}`),
    `  bash ${file} --backups only decrypts the kit's backups, until you end it`,
    'To resume, run the same command again. At any prompt, ! followed by a command runs that command.',
  ];
  const settings = [
    '# shellcheck disable=SC1091,SC2016,SC2034,SC2154',
    `REBUILDS=(${quoteAll(systems.flatMap(listRebuilds))})`,
    `DEFAULTS=(${quoteAll(defaults)})`,
    `WHOLE_SERVER=${quoteText(wholeServer)}`,
    `PROGRAMS=(${quoteAll([...new Set(systems.flatMap(({ programs }) => programs))].sort())})`,
    `THRESHOLD=${threshold}`,
    `SIGNER=${quoteText(toPublicKey(signer))}`,
    `ROTATE_SECRETS=${quoteText(ROTATE_SECRETS)}`,
  ];
  return [
    ['#!/bin/bash', ...usage.map((line) => `# ${toOneLine(line)}`)].join('\n'),
    settings.join('\n'),
    ...systems.flatMap(({ id, procedures }) => procedures.flatMap((procedure) => formatProcedure(procedure, id))),
    '# ---- The order of the phases ----',
    RECOVER,
    '# ---- Questions and progress ----',
    DIALOGUE,
    '# ---- Opening the kit, and cleaning up ----',
    SESSION,
    'main "$@"\n',
  ].join('\n\n');
}

/** @param all In recovery order. */
export function siteScripts(all: readonly ScriptedSystem[], keys: ScriptKeys) {
  const taken = new Set<string>();
  return [...Map.groupBy(all, ({ id, site }) => site ?? `${id} (no site)`)].map(([site, own]) => {
    const name = site
      .replace(/^kubernetes:\/\/| \(.*/gu, '')
      .replace(/[^\w.]+/gu, '-')
      .toLowerCase()
      .slice(0, 60);
    const stem = findFreeName(name, (one) => taken.has(one));
    taken.add(stem);
    const file = `recover-${stem}.sh`;
    const systems = own.toSorted((a, b) => Number(b.isWholeServer) - Number(a.isWholeServer));
    return { file, systems: systems.map(({ id }) => id), text: formatScript(file, systems, keys) };
  });
}

/** Returns the list in which a script looks up the kit's copy of a backup. */
export const formatBackupList = (backups: readonly CopiedBackup[]): string =>
  backups
    .map(({ system, backup, made_at, path }) => `${toOneLine(`${system}/${backup} ${made_at} ${path}`)}\n`)
    .join('');
