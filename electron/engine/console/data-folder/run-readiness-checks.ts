/** Runs a runbook's checks with the parameters, secrets and words that a person gave: for the page and the command line. */
import { CheckBlock } from '../../../contract/check.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { ParamQuestion } from '../../../contract/run-methods.ts';
import type { ReadinessReport } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { DataFolder } from './open-data-folder.ts';
import { fillNestedTemplates } from '../../runbooks/format/nested-templates.ts';
import { resolveParams } from '../../runbooks/format/params.ts';
import {
  fillAroundSecretFiles,
  fillTemplate,
  variablesIn,
  withoutEmptyOptions,
} from '../../runbooks/format/template.ts';
import { obtainSecret } from '../../record/credentials/obtain-secret.ts';
import { proxyPasswordSecrets } from '../../base/secrets/proxy-secrets.ts';
import type { SecretStore } from '../../base/secrets/secret.ts';
import { createRedactor } from '../../base/secrets/create-redactor.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import { createSecretStore } from '../../base/secrets/secret-store.ts';
import type { CheckOptions } from '../../proof/readiness/readiness.ts';

export interface CheckRequest extends Pick<CheckOptions, 'only' | 'prove' | 'hidesData' | 'signal'> {
  /** Relative paths start at the folder of the runbook. */
  params?: Readonly<Record<string, string>> | undefined;
  /** Holds what a person gave; sources of the runbook fill the rest. The caller forgets it. */
  secrets?: SecretStore;
}

/** Values that are known, and the questions that are open. */
interface Values {
  known: Record<string, string>;
  questions: readonly ParamQuestion[];
}

export function runReadinessChecks(
  folder: DataFolder,
  runbook: Runbook,
  request: CheckRequest = {},
): Promise<ReadinessReport> {
  return withRunbookSecrets(
    folder,
    runbook,
    (secrets) => {
      const values = valuesFor(folder, runbook, request.params);
      return folder.readiness.check(runbook, {
        ...request,
        fill: (block) => fillCheck(block, values),
        secrets,
        redactor: createRedactor([...secrets.all(), ...proxyPasswordSecrets(folder.options.env)]),
      });
    },
    request,
  );
}

export function builtInsOf({ dataDir, options }: DataFolder, runbook: Runbook): Record<string, string> {
  return { runbook_dir: runbookFolder(runbook), data_dir: dataDir, blackstart: options.launcher };
}

export function valuesFor(folder: DataFolder, runbook: Runbook, params: CheckRequest['params'] = {}): Values {
  const builtIns = builtInsOf(folder, runbook);
  const { questions } = resolveParams(runbook, params, 'live', { builtIns });
  const known = Object.fromEntries(
    questions.flatMap(({ name, value, problem }) => (value === null || problem !== null ? [] : [[name, value]])),
  );
  return { known: { ...known, ...builtIns }, questions };
}

/** A check that needs a parameter without a value is unknown, and says which. */
export function fillCheck(block: CheckBlock, { known, questions }: Values): CheckBlock {
  const text = (written: string): string => {
    const missing = questions.find(({ name }) => !(name in known) && variablesIn(written).includes(name));
    if (missing !== undefined)
      throw new EngineError(
        'usage',
        `The parameter ${missing.name} has no value: ${missing.problem ?? 'it was not given'}.`,
        { hint: `Give it a value (${missing.prompt}).` },
      );
    return fillTemplate(written, known, { in: 'text' });
  };
  const trimmed = block.kind === 'command' ? { ...block, run: withoutEmptyOptions(block.run, known) } : block;
  return CheckBlock.parse(fillNestedTemplates(trimmed, (written) => fillAroundSecretFiles(written, text)));
}

/** From the sources that the runbook names, in their order; what is not there stays missing, and its checks say so. */
export async function withRunbookSecrets<T>(
  folder: DataFolder,
  runbook: Runbook | undefined,
  work: (secrets: SecretStore) => Promise<T>,
  given: Pick<CheckRequest, 'params' | 'secrets'> = {},
): Promise<T> {
  const secrets = given.secrets ?? createSecretStore();
  try {
    if (runbook !== undefined)
      await fetchSecrets(folder, runbook, valuesFor(folder, runbook, given.params).known, secrets);
    return await work(secrets);
  } finally {
    if (given.secrets === undefined) secrets.forgetAll();
  }
}

async function fetchSecrets(
  { credentials, escrow, options }: DataFolder,
  runbook: Runbook,
  values: Readonly<Record<string, string>>,
  store: SecretStore,
): Promise<void> {
  const context = {
    store,
    dead: [],
    folder: runbookFolder(runbook),
    processEnv: options.env,
    keychain: credentials,
    escrow: {
      access: escrow.access,
      wish: { for: `checks of ${runbook.front.id}`, run: null, mode: 'check' as const },
    },
  };
  for (const [name, spec] of Object.entries(runbook.front.secrets ?? {})) {
    const sources = spec.sources.map((source) =>
      source !== 'prompt' && 'file' in source
        ? { ...source, file: fillTemplate(source.file, values, { in: 'path' }) }
        : source,
    );
    await obtainSecret(name, { ...spec, sources }, context);
  }
}
