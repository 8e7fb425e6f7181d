/** After an attack, raises the action items to rotate the secrets that a run has restored. */
import { z } from 'zod';
import type { NewActionItem } from '../../../contract/after-action.ts';
import { listCreatedAccounts } from '../../recovery/run/state/note-created-roles.ts';
import { runbookOf } from '../../recovery/run/state/plan.ts';
import { type RunState, valuesInScope } from '../../recovery/run/state/state.ts';
import { SECRET_KINDS, SecretKind, type SecretToRotate } from '../../../contract/secret-rotation.ts';
import { iso, systemName } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { toNoteLine } from '../../base/signed-note/note.ts';
import type { ActionItems } from '../../audit-log/action-items/action-items.ts';
import {
  mergeByValue,
  readSecretLists,
  type RestoredSecret,
  toListingEvent,
} from '../../audit-log/action-items/listed-secrets.ts';
import { actionItemKey } from '../../audit-log/action-items/reduce-action-items.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { viewIncidentByName } from '../../recovery/incident/incidents.ts';
import type { RunManager } from '../../recovery/run/manager/run-manager.ts';
import { type Examination, listRestoredSecrets } from '../../rebuild/restored-secrets.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { readValue } from '../../runbooks/system-file/rebuild/rebuild-values.ts';

export interface RotationFolder {
  dataDir: string;
  journal: Journal;
  runs: RunManager;
  actionItems: ActionItems;
  options: { clock: Clock };
}

/** A runbook with its own restore commands records them only at its end. */
const TRIGGERS: ReadonlySet<string> = new Set(['backup.restored', 'run.resumed', 'run.parked', 'run.finished']);
/** An action item's title is one line of at most 500 characters. */
const NAMES_LENGTH = 330;

/** A failure must not stop the recovery. The next trigger tries again, and closing the incident reports it. */
export function raiseRotationWhenRestored(folder: RotationFolder): void {
  folder.runs.subscribe((update) => {
    if (update.kind === 'event' && TRIGGERS.has(update.event.type) && folder.runs.live(update.run) !== null)
      attempt(() => raiseRotation(folder, update.run));
  });
}

/** It can be repeated: a secret that an earlier attempt or another system has listed gets no second item. */
export function raiseRotation(folder: RotationFolder, id: string, examination?: Examination): void {
  const { journal, runs, actionItems, options } = folder;
  const run = runs.stateOf(id);
  const incident = run.created.incident?.id;
  if (incident === undefined || run.mode !== 'live') return;
  if (examination === undefined && !hasRestored(run)) return;
  if (viewIncidentByName(journal, incident, [], options.clock.now()).is_attack !== true) return;
  const { system, id: runbook } = runbookOf(run.plan, '').front;
  const lists = readSecretLists(journal, incident);
  const own = lists.filter((list) => list.system === system);
  const { secrets: all, is_complete } = findSecrets(folder.dataDir, run, examination);
  const listed = new Map(own.flatMap((list) => list.secrets).map((one) => [one.key, one]));
  const secrets = all.filter(({ key, value_id, is_reference }) => {
    const known = listed.get(key);
    if (known === undefined) return true;
    return (value_id !== undefined && value_id !== known.value_id) || (is_reference && !known.is_reference);
  });
  if (own.length > 0 && secrets.length === 0) return;
  const raised = new Set(lists.flatMap((list) => list.secrets).flatMap(({ key, value_id = key }) => [key, value_id]));
  // Another system may have listed the value of a master key as an ordinary secret.
  const fresh = secrets.filter(
    ({ kind, key, value_id = key }) => !raised.has(key) && (kind === 'master-key' || !raised.has(value_id)),
  );
  const tasks = [
    ...listTasks(mergeByValue([{ system, secrets: fresh }])),
    ...(is_complete || own.length > 0 ? [] : [FIND_OTHERS]),
  ];
  const owner = run.operator?.name ?? null;
  const due = iso(options.clock.now()).slice(0, 10);
  const events = actionItems.toRaisingEvents(
    tasks.map(({ title, action }): NewActionItem => ({
      title: `${systemName(system)}: ${title}`,
      action,
      severity: 'high' as const,
      run: id,
      by: owner ?? 'Blackstart',
      owner,
      due,
    })),
  );
  const items = events.map(({ data }) => actionItemKey(runbook, z.string().parse(data['id'])));
  journal.appendAll([toListingEvent(journal, incident, id, { system, is_complete, secrets, items }), ...events]);
}

/** A rebuild installs the snapshot's secrets before it restores any data. */
const hasRestored = ({ restoredCopies, restoredAt, finished, order }: Readonly<RunState>): boolean =>
  restoredCopies.size > 0 ||
  restoredAt !== null ||
  finished?.state === 'succeeded' ||
  order.some(({ plan: { block }, attempts }) => block.at?.verb === 'install' && attempts > 0);

function findSecrets(
  dataDir: string,
  run: Readonly<RunState>,
  examination: Examination | undefined,
): { secrets: RestoredSecret[]; is_complete: boolean } {
  const root = runbookOf(run.plan, '');
  const { system } = root.front;
  const values = valuesInScope(run, '');
  const catalog = new SnapshotCatalog(dataDir);
  // A data restore uses no snapshot, but the latest one shows what the old host held.
  const snapshot = catalog.find(system, readValue(values, 'snapshot_id')) ?? catalog.latest(system);
  const secrets = listRestoredSecrets({
    system,
    values,
    snapshot,
    examination,
    runbooks: [...new Set([root, ...run.order.map(({ plan }) => runbookOf(run.plan, plan.scope))])],
    accounts: [...run.order.flatMap(listCreatedAccounts), ...run.createdRoles.map(({ name }) => name)],
  });
  return { secrets, is_complete: snapshot !== null };
}

interface Task {
  title: string;
  action: string;
}

const FIND_OTHERS: Task = {
  title: 'find and rotate its other secrets and certificates',
  action: 'The system has no snapshot, so the list is incomplete. Search its configuration, and its database accounts.',
};

function listTasks(secrets: readonly SecretToRotate[]): Task[] {
  return SecretKind.options.flatMap((kind) => {
    const { task, advice } = SECRET_KINDS[kind];
    const names = secrets.filter((secret) => secret.kind === kind).map(({ name }) => name);
    return joinIntoLines(names).map((line) => ({ title: `${task}: ${line}`, action: advice }));
  });
}

function joinIntoLines(names: readonly string[]): string[] {
  const lines: string[] = [];
  for (const name of new Set(names.map((one) => toNoteLine(one.slice(-NAMES_LENGTH))))) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + name.length < NAMES_LENGTH) lines.splice(-1, 1, `${last}, ${name}`);
    else lines.push(name);
  }
  return lines;
}
