/** Runs a read-only command on a target, with the runbook's secrets and variables. */
import { nullIfRefused } from '../../../contract/errors.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { runWithSecrets } from '../../checks/readiness/run-with-secrets.ts';
import { withToolbox } from '../../checks/readiness/readiness.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import { toArgv } from '../../base/shell/placed-command.ts';
import type { ResolvedTarget } from '../../runbooks/system-file/targets/target-behaviour.ts';
import { wrapForTarget } from '../../runbooks/system-file/resolved-targets.ts';
import { fillAroundSecretFiles, fillTemplate, withoutEmptyOptions } from '../../base/shell/template.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { withRunbookSecrets } from '../../data-folder/open/run-readiness-checks.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';

type Values = Readonly<Record<string, string>>;

/**
 * @param place Null for this laptop.
 * @param argv May contain templates.
 * @param more Template values in addition to the runbook's.
 * @returns The output lines, or null if the command failed.
 */
export type RunOnTarget = (
  place: ResolvedTarget | null,
  argv: readonly string[],
  more?: Values,
) => Promise<string[] | null>;

const PATIENCE_MS = 15_000;

export function withTargetAccess<T>(
  folder: DataFolder,
  runbook: Runbook,
  values: Values,
  work: (ask: RunOnTarget) => Promise<T>,
): Promise<T> {
  const env = withToolbox(toolEnvironment(folder.options.env, runbook.front.env_pass ?? []), folder.dataDir);
  const request = { cwd: runbookFolder(runbook), env, timeoutMs: PATIENCE_MS };
  return withRunbookSecrets(
    folder,
    runbook,
    (secrets) =>
      folder.proofs.withContext({ at: '' }, { secrets }, (context) =>
        work(async (place, written, more) => {
          const argv = fillCommand(toArgv(wrapForTarget(place, { argv: written, env: {} })), { ...values, ...more });
          const outcome = argv && (await runWithSecrets(context, { ...request, argv }).catch(nullIfInconclusive));
          return outcome?.ok === true ? outcome.stdout.text.trim().split(/\r?\n/u) : null;
        }),
      ),
    values,
  );
}

export function fillCommand(argv: readonly string[], values: Values): string[] | null {
  const fill = (text: string): string => fillTemplate(text, values, { in: 'text' });
  return nullIfRefused(() => withoutEmptyOptions(argv, values).map((word) => fillAroundSecretFiles(word, fill)));
}

export function nullIfInconclusive(thrown: unknown): null {
  if (thrown instanceof InconclusiveError) return null;
  throw thrown;
}
