/** Asks a standby what it holds. That is the only record that a failover trusts, so any laptop gets the same answer. */
import { EngineError } from '../../../contract/errors.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { STANDBY_DATA, StandbyState } from '../../../contract/standby.ts';
import { runProgram } from '../../backups/core/run-program.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { toArgv } from '../../base/shell/placed-command.ts';
import type { BackupRestoreTests } from '../../checks/restore-test/run-restore-test.ts';
import { showArgv } from '../../recovery/run/rules/template-variables.ts';
import { ResolvedTargets, wrapForTarget } from '../../runbooks/system-file/resolved-targets.ts';
import { toCommandResult } from '../../rebuild/host.ts';

const PATIENCE_MS = 60_000;
const MAX_STATE_BYTES = 64 * 1024 ** 2;
const READ = '[ ! -e "$0" ] || cat "$0"';

/**
 * Logs in as a live run with these values does. Returns null if the standby holds nothing of the system.
 * @throws EngineError `refused` if it does not answer
 */
export async function readStandbyState(
  { proofs }: { proofs: BackupRestoreTests },
  { system, front }: Runbook,
  values: Readonly<Record<string, string>>,
): Promise<StandbyState | null> {
  const definition = system?.definition ?? null;
  const place = new ResolvedTargets(definition, 'check').place(definition?.snapshot?.on ?? '');
  const read = ['sh', '-c', READ, `${STANDBY_DATA}/${front.system}/current/state.json`];
  const argv = showArgv(toArgv(wrapForTarget(place, { argv: read, env: {} })), { values, captures: new Set() });
  const outcome = await proofs.withContext({ at: '' }, {}, (context) =>
    runProgram(context, { argv, cwd: context.scratchDir, timeoutMs: PATIENCE_MS, keepBytes: MAX_STATE_BYTES }),
  );
  const { ok, stdout, error } = toCommandResult(outcome);
  if (!ok) throw new EngineError('refused', `The standby did not answer. ${error}`, { hint: 'Check that it runs.' });
  // A later version may have written another format. The backups then have to do.
  return StandbyState.safeParse(parseJson(stdout)).data ?? null;
}
