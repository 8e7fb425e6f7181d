/** Accepts SSH host keys found by checks, if the user has supplied their exact fingerprints. */
import { Fingerprint, HostKey } from '../contract/host-key.ts';
import { EngineError } from '../contract/errors.ts';
import type { CheckResult } from '../contract/readiness.ts';
import type { Answers } from '../engine/recovery/run/manager/answers.ts';
import { acceptHostKey } from '../engine/audit-log/journal/host-keys.ts';
import type { Journal } from '../engine/audit-log/journal/journal.ts';

interface NamedKey {
  /** Null matches any host that presents this fingerprint. */
  host: string | null;
  fingerprint: string;
  by: string;
  unattended: boolean;
}

/** @throws EngineError `usage` if a fingerprint is invalid or `by` is missing */
export function readNamedKeys(fingerprints: readonly string[], by: string | undefined, answers: Answers): NamedKey[] {
  const wrong = fingerprints.find((one) => !Fingerprint.safeParse(one).success);
  if (wrong !== undefined)
    throw new EngineError('usage', `--accept-host-key ${wrong}: invalid fingerprint.`, {
      hint: 'Specify the full fingerprint: SHA256: followed by 43 characters.',
    });
  if (fingerprints.length > 0 && (by ?? '').trim() === '')
    throw new EngineError('usage', '--accept-host-key requires --by.', {
      hint: 'Add --by NAME. The name is recorded in the audit log.',
    });
  return [
    ...fingerprints.map((fingerprint) => ({ host: null, fingerprint, by: by ?? '', unattended: false })),
    ...Object.entries(answers.host_keys ?? {}).map(([host, said]) => ({ host, ...said, unattended: true })),
  ];
}

/**
 * Reruns the checks after each accepted key, because a host behind a jump host only presents its key once the jump host
 * is trusted.
 */
export async function acceptNamedKeys(
  journal: Journal,
  named: readonly NamedKey[],
  first: CheckResult[],
  runAgain: (checks: string[]) => Promise<CheckResult[]>,
): Promise<CheckResult[]> {
  let results = first;
  const done = new Set<string>();
  for (;;) {
    const met = results.flatMap(({ id, evidence }) => {
      const key = HostKey.safeParse(evidence['host_key']).data;
      const said = named.find(
        ({ host, fingerprint }) => fingerprint === key?.fingerprint && (host ?? key.host) === key.host,
      );
      return key === undefined || said === undefined ? [] : [{ id, key, said, name: `${key.host} ${key.fingerprint}` }];
    });
    const next = met.find(({ name }) => !done.has(name));
    if (next === undefined) return results;
    done.add(next.name);
    acceptHostKey(journal, next.key, next.said);
    results = await runAgain(met.filter(({ name }) => name === next.name).map(({ id }) => id));
  }
}
