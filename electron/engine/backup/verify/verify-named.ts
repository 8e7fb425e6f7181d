/** Runs a check on a backup whose format is detected from its content, as `prove` does. */
import { isProven } from '../../../contract/nightly.ts';
import { verdictFromError } from '../core/finding-of.ts';
import type { BackupContext } from '../core/context.ts';
import { withStoredCredentials } from '../sources/s3/stored-credentials.ts';
import { buildSpec } from '../recognise/build-spec.ts';
import { gaveNoCopy, type NamedBackup, NO_SOURCE, recogniseNamed, sourcesOf } from '../recognise/recognise-named.ts';
import type { BackupSpec } from '../core/spec.ts';
import type { Verdict } from '../core/outcome.ts';
import type { VerifyRequest } from './verify-backup.ts';

type Prove = (spec: BackupSpec, context: BackupContext, request: VerifyRequest) => Promise<Verdict>;

export async function proveNamedBackup(named: NamedBackup, given: BackupContext, prove: Prove): Promise<Verdict> {
  const context = { ...given, passwordSecret: named.cipher?.secret, hidesData: named.assert === undefined };
  const proveAt = (source: NamedBackup): Promise<Verdict> =>
    proveSource(source, context, prove).catch((thrown: unknown) => verdictFromError(thrown, context.signal));
  const [source, other] = sourcesOf(named);
  const first = source === undefined ? NO_SOURCE : await proveAt(source);
  if (other === undefined || !gaveNoCopy(first)) return first;
  const second = await proveAt(other);
  const summary = `${first.summary} At ${other.at}: ${second.summary}`;
  if (gaveNoCopy(second)) return { ...first, summary };
  return { ...second, summary, outcome: isProven(second.outcome) ? 'warn' : second.outcome };
}

async function proveSource(named: NamedBackup, context: BackupContext, prove: Prove): Promise<Verdict> {
  const backup = await recogniseNamed(named, context);
  if ('outcome' in backup) return backup;
  const [copy] = backup.copies;
  if (copy === undefined) throw new Error('a recognised backup series has no restore points');
  const found = await buildSpec({ backup }, copy, context);
  if ('outcome' in found) return found;
  // The schedule is checked against the whole series, unless a single file was requested.
  const at = copy.at === backup.source.at ? copy.at : backup.pattern;
  const spec: BackupSpec = {
    ...named,
    at,
    engine: found.engine,
    cipher: found.cipher,
    listedAs: at === copy.at ? copy.name : undefined,
  };
  const request = { name: copy.name, isCheck: spec.rows === undefined };
  return withStoredCredentials(spec, context, (withKeys) => prove(spec, withKeys, request));
}
