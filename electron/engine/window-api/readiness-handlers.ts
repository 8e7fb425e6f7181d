/** IPC handlers for readiness: checks, overrides, attestations and cached secrets. */
import type { LongTasks, Task } from './long-tasks.ts';
import { capitalize, systemName } from '../../contract/wording.ts';
import { EngineError, describeError } from '../../contract/errors.ts';
import type { Runbook } from '../../contract/runbook.ts';
import { runReadinessChecks, type CheckRequest } from '../data-folder/open/run-readiness-checks.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import type { SecretCache } from '../checks/readiness/secret-cache.ts';
import type { EventPublisher, Handlers } from './serve-page.ts';
import type { RealAndDemoFolders } from './real-and-demo-folders.ts';
import { type CheckPlan, chooseChecks, withCalledSecrets } from '../checks/readiness/plan-checks.ts';
import { lockOf } from '../checks/readiness/locked-checks.ts';
import { compareClockIfDue } from '../features/refresh/compare-clock.ts';

export interface ReadinessHandlerDeps {
  folders: RealAndDemoFolders;
  secrets: SecretCache;
  publisher: EventPublisher;
  tasks: LongTasks;
}

export function readinessHandlers(host: ReadinessHandlerDeps) {
  const { folders, secrets } = host;
  const runbookOf = (id: string): Runbook => folders.findRunbook(id).runbook;
  const use = async (id: string): Promise<DataFolder['readiness']> => (await folders.openForWrite(id)).readiness;
  return {
    'readiness.view': ({ id, params }) => folders.ofRunbook(id).readiness.view(runbookOf(id), params),
    'readiness.start': async ({ id, only, prove, params }) => {
      const folder = await folders.openForWrite(id);
      const runbook = runbookOf(id);
      const chosen = chooseChecks(folder.readiness.plan(runbook, params), only);
      const stages = chosen.map((one) => ({ id: one.id, title: one.block.title }));
      const title = `Checking ${systemName(runbook.front.system)}`;
      void host.tasks.run({ kind: 'checks', subject: id, title, stages }, (task) =>
        check(host, folder, runbook, { only, prove, params, signal: task.signal, ...followChecks(task) }),
      );
      return { started: chosen.map((one) => one.id) };
    },
    'readiness.override': async ({ id, check: of, by, reason, params }) =>
      (await use(id)).override(runbookOf(id), of, { by, reason }, params),
    'readiness.attest': async ({ id, check: of, by, note, params }) =>
      (await use(id)).attest(runbookOf(id), of, { by, note }, params),
    'readiness.secret': ({ id, secret, value }) => {
      keepSecret(
        secrets,
        folders.ofRunbook(id).readiness.plan(runbookOf(id)),
        secret,
        typeof value === 'string' ? Buffer.from(value, 'utf8') : value,
        'prompt',
      );
      return { held: secrets.names(id) };
    },
    'readiness.secrets': ({ id }) => ({ held: secrets.names(id) }),
    'readiness.forget': ({ id, secret }) => {
      secrets.forget(id, secret);
      return { held: secrets.names(id) };
    },
  } satisfies Partial<Handlers>;
}

function followChecks(task: Task): Pick<CheckRequest, 'onStarted' | 'onProgress' | 'onChecked'> {
  return {
    onStarted: (id) => task.update(id, {}),
    onProgress({ check: id, doing, done = null, total = null, unit, eta_s: left }) {
      const count = unit === 'bytes' || done === null ? '' : `, ${done}${total === null ? '' : ` of ${total}`}`;
      const bytes = unit === 'bytes' ? { done_bytes: done, total_bytes: total } : {};
      task.update(id, { doing: capitalize(doing) + count, ...bytes, left_ms: left === undefined ? null : left * 1000 });
    },
    onChecked: (id) => task.finish(id),
  };
}

/** Results are published as events. Errors outside the checks themselves are published as notices. */
async function check(
  { secrets, publisher }: ReadinessHandlerDeps,
  folder: DataFolder,
  runbook: Runbook,
  wanted: CheckRequest,
): Promise<void> {
  const held = secrets.storeForCheck(runbook.front.id);
  try {
    await compareClockIfDue(folder, runbook, wanted.only);
    const { checks } = await runReadinessChecks(folder, runbook, { ...wanted, secrets: held });
    publisher.emitWithHomeChange({ event: 'readiness.changed', report: folder.readiness.view(runbook, wanted.params) });
    const [lock] = checks.flatMap((one) => lockOf(one) ?? []);
    if (lock !== undefined)
      publisher.emit({ event: 'notice', level: 'attention', text: `${lock} The checks that need it did not run.` });
  } catch (thrown) {
    publisher.emit({ event: 'notice', level: 'attention', text: describeError(thrown) });
  } finally {
    held.forgetAll();
  }
}

/** Caches a secret for a runbook's checks. */
export function keepSecret(cache: SecretCache, plan: CheckPlan, name: string, value: Uint8Array, source: string): void {
  const { front } = withCalledSecrets(plan);
  const spec = front.secrets?.[name];
  if (spec === undefined)
    throw new EngineError('not-found', `Runbook ${front.id} has no secret ${name}.`, {
      hint: 'Select a secret from this runbook.',
    });
  cache.keep(front.id, name, spec, value, source);
}
