/** Runs a probe and always returns a result. An inconclusive probe returns `unknown` with a reason, never a pass. */
import type { CheckKind, Probe, ProbeOf } from '../../../contract/check.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import { removeWhenKilled } from '../../base/tool/remove-when-killed.ts';
import { PROBES } from './probe-table.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';
import { verdictFromError } from '../../backups/core/finding-of.ts';
import type { ProbeContext } from './probe.ts';
import { mapTexts } from '../../backups/core/map-texts.ts';
import { withBlame } from '../../backups/core/outcome.ts';

/** Redacts the result, including any secrets that were loaded from the keyring or credential store for this probe. */
export async function runProbe(probe: Probe, given: ProbeContext): Promise<ProbeResult> {
  return withStoredCredentials(probe, given, async (context) => {
    const finding = await examine(probe, context);
    return mapTexts(finding, (text) => context.redactor.text(text));
  });
}

/** The restored data is removed even if this process is killed. */
export async function runBackupProbe(probe: ProbeOf<'backup'>, context: ProbeContext): Promise<ProbeResult> {
  return removeWhenKilled(context, () => runProbe(probe, context));
}

async function examine(probe: Probe, context: ProbeContext): Promise<ProbeResult> {
  try {
    context.signal.throwIfAborted();
    return await dispatch(probe.kind, probe, context);
  } catch (thrown) {
    const finding = verdictFromError(thrown, context.signal);
    return probe.kind === 'backup' ? withBlame(finding) : finding;
  }
}

/** The generic parameter ties the probe's type to the runner for its kind. */
function dispatch<K extends CheckKind>(kind: K, probe: ProbeOf<K>, context: ProbeContext): Promise<ProbeResult> {
  return PROBES[kind](probe, context);
}
