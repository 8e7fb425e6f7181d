/** Diagnoses a connection failure from OpenSSH's stderr. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { describeHostKey, HostKey } from '../../../../contract/host-key.ts';
import { nonEmptyLines } from '../../files/characters.ts';
import { attempt } from '../../platform/attempt.ts';
import type { SshProblem } from '../tool.ts';
import type { RefusedLogin } from '../../../../contract/host-address.ts';

export interface ConnectFailure {
  problem: SshProblem;
  reason: string;
  /** The network is at fault rather than the login, so a later attempt may succeed. */
  isAway?: boolean;
}

interface FailedConnection {
  destination: string;
  options?: readonly string[];
  /** Folder that contains the connection's SSH configuration. */
  folder: string;
  stderr: string;
  accepted: readonly HostKey[];
}

export function explainFailure(failed: FailedConnection): ConnectFailure {
  const key = refusedKey(failed);
  if (key !== null) return { problem: { kind: 'host-key', key }, reason: describeHostKey(key) };
  const lines = nonEmptyLines(failed.stderr).filter(
    (line) => !line.startsWith(failed.folder) && !/UNKNOWN port 65535|^@|^kex_exchange/u.test(line),
  );
  const why = /Bad configuration option: knownhostscommand/u.test(failed.stderr)
    ? 'OpenSSH 8.5 or later is required on this laptop'
    : lines.slice(-3).join(' ').replace(/\.$/u, '').slice(0, 500) || 'no response';
  const hint = /Permission denied/u.test(failed.stderr) ? ' If your key has a passphrase, load it with ssh-add.' : '';
  return {
    problem: { kind: 'unreachable', ...findRefusedLogin(failed) },
    isAway: !/Permission denied|Host key verification failed|Bad configuration|authentication failures/u.test(
      failed.stderr,
    ),
    reason: `Could not connect to ${failed.destination}: ${why}. Nothing was started on the host.${hint}`,
  };
}

function findRefusedLogin({ destination, options = [], stderr }: FailedConnection): { refused?: RefusedLogin } {
  const isOfJumpHost = /Connection closed by UNKNOWN/u.test(stderr);
  if (isOfJumpHost || !/Permission denied \(|authentication failures/u.test(stderr)) return {};
  const valueOf = (option: string): string => options.find((_, index) => options[index - 1] === option) ?? '';
  return { refused: { destination, port: valueOf('-p'), via: valueOf('-J') } };
}

/**
 * Hosts are contacted in order and the first rejected key ends the attempt. A revoked key is never offered for
 * acceptance.
 */
function refusedKey({ folder, stderr, accepted }: FailedConnection): HostKey | null {
  if (!/Host key verification failed/u.test(stderr) || /REVOKED HOST KEY|revoked by file/u.test(stderr)) return null;
  const shown = nonEmptyLines(stderr).findLast((line) => line.startsWith(`${folder} HOSTNAME `));
  const [, , host, type, key = ''] = shown?.split(' ') ?? [];
  const before = accepted.find((one) => one.host === host);
  if (before?.key === key) return null;
  const former = before?.fingerprint ?? fingerprintInOwnFile(stderr);
  return HostKey.safeParse({ host, type, key, fingerprint: fingerprintOf(key), former }).data ?? null;
}

/** OpenSSH reports the line of the user's `known_hosts` that has the conflicting key. */
function fingerprintInOwnFile(stderr: string): string | null {
  const [, file, line] = /^Offending \S+ key in (.+):(\d+)\r?$/mu.exec(stderr) ?? [];
  if (file === undefined) return null;
  const entry = attempt(() => readFileSync(file, 'utf8'))?.split('\n')[Number(line) - 1];
  const key = entry?.split(/\s+/u).find((word, index) => index > 1 && word.startsWith('AAAA'));
  return key === undefined ? `the key in ${file}, line ${line}` : fingerprintOf(key);
}

export function fingerprintOf(key: string): string {
  return `SHA256:${createHash('sha256').update(Buffer.from(key, 'base64')).digest('base64').replace(/=+$/u, '')}`;
}
