/** Runs a runbook's checks with the user's parameters, secrets and attestations. Shared by the window and the CLI. */
import { CheckBlock } from '../../../contract/check.ts';
import type { SecretSource, SecretSpec } from '../../../contract/front-matter.ts';
import { EngineError, nullIfRefused } from '../../../contract/errors.ts';
import type { ParamQuestion } from '../../../contract/run-methods.ts';
import type { ReadinessReport } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { DataFolderOptions } from './folder-options.ts';
import type { Credentials } from '../../audit-log/credentials/credentials.ts';
import type { RecoveryKeyAccess } from '../../audit-log/credentials/recovery-key-access.ts';
import { withoutEmptyLimits } from '../../runbooks/format/empty-limits.ts';
import { fillNestedTemplates } from '../../runbooks/format/nested-templates.ts';
import { resolveParams } from '../../runbooks/format/params.ts';
import {
  fillAroundSecretFiles,
  fillTemplate,
  variablesIn,
  withoutEmptyAddress,
  withoutEmptyOptions,
} from '../../base/shell/template.ts';
import { obtainSecret } from '../../audit-log/credentials/obtain-secret.ts';
import type { SecretStore } from '../../base/secrets/secret.ts';
import { createRedactor } from '../../base/secrets/create-redactor.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import { copySecrets, createSecretStore } from '../../base/secrets/secret-store.ts';
import type { CheckOptions, ReadinessChecks } from '../../checks/readiness/readiness.ts';
import { type CheckScope, type ValuesByName, valuesInScope } from '../../checks/readiness/check-scopes.ts';
import { chooseChecks } from '../../checks/readiness/plan-checks.ts';
import { SnapshotChecks } from '../../snapshots/checks/snapshot-checks.ts';
import { hostsOfSystem } from '../../snapshots/store/catalog.ts';

/** The parts of a data folder that checks depend on. */
export interface CheckSources {
  readonly dataDir: string;
  readonly options: DataFolderOptions;
  readonly credentials: Credentials;
  readonly escrow: { readonly access: RecoveryKeyAccess };
  readonly readiness: ReadinessChecks;
}

export interface CheckRequest extends Pick<
  CheckOptions,
  'only' | 'prove' | 'hidesData' | 'signal' | 'snapshots' | 'reads' | 'onStarted' | 'onProgress' | 'onChecked'
> {
  /** Relative paths are resolved against the runbook's folder. */
  params?: Readonly<Record<string, string>> | undefined;
  /** Secrets provided by the user. The rest come from the runbook's sources. The caller must wipe this store. */
  secrets?: SecretStore;
}

/** Resolved parameter values and unanswered prompts. */
interface Values {
  known: ValuesByName;
  questions: readonly ParamQuestion[];
}

/** Secrets are resolved per runbook, because two runbooks can use the same name for different secrets. */
export async function runReadinessChecks(
  folder: CheckSources,
  runbook: Runbook,
  { secrets: given = createSecretStore(), ...request }: CheckRequest = {},
): Promise<ReadinessReport> {
  const chosen = chooseChecks(folder.readiness.plan(runbook, request.params), request.only);
  const rounds = new Map<string, { values: Values; store: SecretStore }>();
  const roundOf = (scope: CheckScope) => {
    const round = rounds.get(scope.prefix) ?? {
      values: valuesOfScope(folder, scope, request.params),
      store: copySecrets(given),
    };
    rounds.set(scope.prefix, round);
    return round;
  };
  try {
    for (const scope of new Set(chosen.map((check) => check.scope)))
      await fetchSecrets(folder, scope.runbook, roundOf(scope).values.known, roundOf(scope).store);
    const secrets = [...rounds.values()].flatMap(({ store }) => store.all());
    return await folder.readiness.check(runbook, {
      ...request,
      snapshots: request.snapshots ?? new SnapshotChecks(folder.dataDir),
      hostsOf: ({ system }) => hostsOfSystem(folder.dataDir, system?.definition),
      fill: (block, scope) => fillCheck(block, roundOf(scope).values),
      secrets: (scope) => roundOf(scope).store,
      withInputsOf: (other, work) =>
        withRunbookSecrets(folder, other, (store) =>
          work({
            fill: (block) => fillCheck(block, valuesFor(folder, other)),
            secrets: () => store,
            redactor: createRedactor(store.all(), folder.options.env),
          }),
        ),
      redactor: createRedactor(secrets, folder.options.env),
    });
  } finally {
    for (const { store } of rounds.values()) store.forgetAll();
  }
}

/** A run passes call parameters through unchanged, so checks do the same. */
function valuesOfScope(folder: CheckSources, scope: CheckScope, params: CheckRequest['params'] = {}): Values {
  if (scope.call === null) return valuesFor(folder, scope.runbook, params);
  const known = valuesInScope(scope, params, (runbook, given) =>
    given === params ? valuesFor(folder, runbook, given).known : { ...valuesFor(folder, runbook).known, ...given },
  );
  const questions = valuesFor(folder, scope.runbook).questions.map((question) =>
    scope.fromRun.includes(question.name) ? { ...question, problem: 'it is set by a step during the run' } : question,
  );
  return { known, questions };
}

export function builtInsOf(
  { dataDir, options }: Pick<CheckSources, 'dataDir' | 'options'>,
  runbook: Runbook,
): Record<string, string> {
  return { runbook_dir: runbookFolder(runbook), data_dir: dataDir, blackstart: options.launcher };
}

export function valuesFor(
  folder: Pick<CheckSources, 'dataDir' | 'options'>,
  runbook: Runbook,
  params: CheckRequest['params'] = {},
  mode: 'live' | 'rehearsal' = 'live',
): Values {
  const builtIns = builtInsOf(folder, runbook);
  const { questions } = resolveParams(runbook, params, mode, { builtIns });
  const known = Object.fromEntries(
    questions.flatMap(({ name, value, problem }) => (value === null || problem !== null ? [] : [[name, value]])),
  );
  return { known: { ...known, ...builtIns }, questions };
}

/** If a required parameter has no value, the check's result is `unknown` and names the parameter. */
export function fillCheck(block: CheckBlock, { known, questions }: Values): CheckBlock {
  const text = (written: string): string => {
    const missing = questions.find(({ name }) => !(name in known) && variablesIn(written).includes(name));
    if (missing !== undefined)
      throw new EngineError(
        'usage',
        `Parameter ${missing.name} has no value: ${missing.problem ?? 'none was provided'}.`,
        { hint: `Provide a value (${missing.prompt}).` },
      );
    return fillTemplate(written, known, { in: 'text' });
  };
  const trimmed =
    block.kind === 'command'
      ? { ...block, title: withoutEmptyAddress(block.title, known), run: withoutEmptyOptions(block.run, known) }
      : block;
  return CheckBlock.parse(
    withoutEmptyLimits(fillNestedTemplates(trimmed, (written) => fillAroundSecretFiles(written, text))),
  );
}

/** Loads secrets from the runbook's sources, in order. A missing secret is reported by the checks that need it. */
export async function withRunbookSecrets<T>(
  folder: CheckSources,
  runbook: Runbook | undefined,
  work: (secrets: SecretStore) => Promise<T>,
  values?: ValuesByName,
): Promise<T> {
  const secrets = createSecretStore();
  try {
    if (runbook !== undefined) await fetchSecrets(folder, runbook, values ?? valuesFor(folder, runbook).known, secrets);
    return await work(secrets);
  } finally {
    secrets.forgetAll();
  }
}

async function fetchSecrets(
  { credentials, escrow, options }: CheckSources,
  runbook: Runbook,
  values: Readonly<Record<string, string>>,
  store: SecretStore,
): Promise<void> {
  const context = {
    store,
    runbook: runbook.front,
    dead: [],
    folder: runbookFolder(runbook),
    processEnv: options.env,
    keychain: credentials,
    escrow: {
      access: escrow.access,
      wish: { for: `checks of ${runbook.front.id}`, run: null, mode: 'check' as const },
    },
  };
  for (const [name, spec] of Object.entries(runbook.front.secrets ?? {}))
    await obtainSecret(name, fillSecretSpec(spec, values), context);
}

/** Drops a source whose path is only known during a run. */
export function fillSecretSpec(spec: SecretSpec, values: Readonly<Record<string, string>>): SecretSpec {
  const sources = spec.sources.flatMap((source): SecretSource[] => {
    if (source !== 'prompt' && 'escrow' in source && source.vault !== undefined) {
      const { vault } = source;
      const path = nullIfRefused(() => fillTemplate(vault.path, values, { in: 'text' }));
      return path === null ? [] : [{ ...source, vault: { ...vault, path } }];
    }
    if (source === 'prompt' || !('file' in source)) return [source];
    const file = nullIfRefused(() => fillTemplate(source.file, values, { in: 'path' }));
    return file === null ? [] : [{ ...source, file }];
  });
  return { ...spec, sources };
}
