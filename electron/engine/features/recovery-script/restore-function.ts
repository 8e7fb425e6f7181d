/** Prints the actions of a `restore` step as a shell function, which takes the path of the opened backup. */
import { PREVIOUS, type StageFact, type StageRequest } from '../../../contract/stage-request.ts';
import type { WrittenStepOf } from '../../../contract/written-step.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { ManualStaging } from '../../databases/core/manual-staging.ts';
import { compileRestore } from '../../runbooks/system-file/compile-restore.ts';
import type { ResolvedTarget } from '../../runbooks/system-file/targets/target-behaviour.ts';
import type { StepAction } from '../../../contract/step.ts';
import { valuesFilledInto } from '../../base/shell/template.ts';
import { CREATED } from '../../../contract/run/created-roles.ts';
import { ActionValues } from '../../script-writer/action-values.ts';
import { mountClaim } from '../../platforms/kubernetes/script/claim-pods.ts';
import type { BackupOpener } from './open-backup.ts';
import { ActionPrinter } from '../../script-writer/print-actions.ts';
import type { StepList } from '../../script-writer/printed-step.ts';
import { PrintingPlacer } from '../../script-writer/printing-placer.ts';
import type { Procedure } from '../../script-writer/procedure.ts';
import { quote, quoteAll, showWord, toIdentifier, variable } from '../../script-writer/shell-syntax.ts';
import { ATTRIBUTES_LOST, ATTRIBUTES_OUTCOME } from '../../../contract/run/lost-attributes.ts';
import { writerOfTarget } from '../../rebuild/folder-writer.ts';
import { accessOfFile, listingOfTarget } from '../../rebuild/production-listing.ts';
import { selectBaseline } from '../../rebuild/select-baseline.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { PLATFORM_STEPS } from '../../platforms/steps.ts';

const STAGING_FUNCTIONS = scriptFile(new URL('./staging-functions.sh', import.meta.url));
const ACCOUNT_WAS_CREATED = 'ACTION NEEDED: the account of the owner was created. Set its password, and unlock it.';
const OCCUPIED = 'target_occupied';

const IS_RESTORED = 'The data is restored.';

export interface Restore {
  procedure: Procedure;
  list: StepList;
  opener: BackupOpener;
  step: WrittenStepOf<'restore'>;
  request: StageRequest;
  staging: ManualStaging;
  place: ResolvedTarget;
  /** The name of the database, or the path. */
  target: string;
}

/**
 * Returns the name of the function.
 * @throws NoPrintedCommand
 */
export function defineRestore(restore: Restore, hasOwners: boolean): string {
  const { procedure, list, step, request, staging, place } = restore;
  const { actions } = compileRestore(step, new PrintingPlacer(procedure, step.on), PLATFORM_STEPS);
  const values = new ActionValues(procedure.values, request.prefix);
  const printer = new ActionPrinter(procedure, values, {
    stage: () => [...stage(restore, values, hasOwners), ...assignFacts(restore, values, actions)],
    tasks: { 'claim-pod': () => mountClaim(procedure, list, place) },
    summary: staging.summary,
  });
  // The operator has already selected and fetched the backup.
  const lines = printer.print(
    actions.map((action) => (action.stage === undefined ? action : { ...action, title: 'Read the whole backup' })),
  );
  const report = (capture: string, line: (value: string) => string): void => {
    const name = `${request.prefix}_${capture}`;
    if (actions.some((action) => action.capture?.[name] !== undefined)) lines.push(line(values.declare(name)));
  };
  report(CREATED, (created) => `[[ $${created} != *=* ]] || echo ${quote(ACCOUNT_WAS_CREATED)}`);
  report(
    ATTRIBUTES_OUTCOME,
    (outcome) => `[ "\${${outcome}-}" != lost ] || echo ${quote(`Warning: ${ATTRIBUTES_LOST}`)}`,
  );
  report(PREVIOUS, (previous) => `echo "Kept: \${${previous}:-nothing}"`);
  lines.push(`echo ${quote(IS_RESTORED)}`);
  const short = step.id.replace(/^restore-/u, '');
  const label = procedure.runbook.steps.some(({ id }) => id === short) ? step.id : short;
  // A plain folder is read where it is, and the function has that path.
  const suffix = restore.opener.use.isCopy && restore.opener.shape.level.engine === 'folder' ? '_from_copy' : '';
  return procedure.define(`restore_${toIdentifier(label)}${suffix}`, () => lines);
}

function stage(restore: Restore, values: ActionValues, hasOwners: boolean): string[] {
  const { procedure, opener, request, staging, place, target } = restore;
  const settings = Object.entries({
    TARGET: target,
    OWNER: values.fill(request.owner),
    DATABASE: opener.database ?? '',
    ALL_DATABASES: String(request.all_databases === true),
    HAS_OWNERS: String(hasOwners),
    UNPACKED: opener.unpacked,
  }).map(([name, value]) => `${name}=${quote(value)}`);
  const script = procedure.scriptFile(`stage-${request.into}.sh`, staging.script);
  const [onTarget = []] = staging.clients.map((client) => procedure.targets.on(place, [client]).slice(0, -1));
  for (const program of staging.programs) procedure.needs(program);
  procedure.include(STAGING_FUNCTIONS);
  const isMerged = request.new_ids !== undefined && modelOf(procedure.system?.snapshot)?.isWholeServer === true;
  const ids = isMerged
    ? ['USER_IDS=$(_changed_ids passwd)', 'GROUP_IDS=$(_changed_ids group)', 'export USER_IDS GROUP_IDS']
    : [];
  return [...ids, `${settings.join(' ')} ${quoteAll(['_stage', script, variable('{1:?}'), ...onTarget])}`];
}

/** Sets the facts that the actions after the staging read. */
function assignFacts(restore: Restore, values: ActionValues, [, ...actions]: readonly StepAction[]): string[] {
  const { request, staging, place, target } = restore;
  const used = new Set([...valuesFilledInto(actions), ...actions.map((action) => action.only_if?.name)]);
  const named = (fact: StageFact): string => `${request.prefix}_${fact}`;
  // Database names are limited to 63 bytes.
  const start =
    place.behaviour.fields['database'] === undefined ? '' : `${toIdentifier(showWord(target)).slice(0, 32)}_`;
  values.set(named('staged'), variable('_staged'));
  // All attempts load under the same name, so each cleans up after the last. The name of the kept data is never reused.
  values.set(named('new'), `${start}new_manual`);
  const { system, facts } = restore.procedure;
  const writer = system && facts.snapshot && writerOfTarget(system, restore.step.on, facts.snapshot);
  values.set(named('writer'), writer ?? '');
  values.set(named('file_access'), used.has(named('file_access')) ? findFileAccess(restore) : '');
  const sources = new Map(staging.facts.map((fact) => [named(fact), `$(_fact ${fact})`]));
  sources.set(named('kept'), `${start}before_$(date -u +%Y%m%d_%H%M%S)_$RANDOM`);
  const lines = [...sources].flatMap(([name, source]) => (used.has(name) ? `${values.declare(name)}=${source}` : []));
  return used.has(OCCUPIED) ? [...lines, ...findOccupied(restore, values.declare(OCCUPIED))] : lines;
}

function findFileAccess({ procedure: { system, facts }, step }: Restore): string {
  const { snapshot, store } = facts;
  if (!system || !snapshot) return '';
  const selected = selectBaseline(store.dataDir, snapshot, Number.MAX_SAFE_INTEGER);
  const listing = selected && listingOfTarget(system, step.on, snapshot, selected.baseline);
  return listing === null ? '' : accessOfFile(listing);
}

/** A run knows this from its check of the target. An operator can skip that check, so the target is asked again. */
function findOccupied({ procedure, staging, place }: Restore, occupied: string): string[] {
  const query = staging.countTables === undefined ? undefined : place.behaviour.ask?.([staging.countTables]);
  if (query === undefined) return [`${occupied}=true`];
  const count = quoteAll(procedure.targets.on(place, query));
  return [`${occupied}=true`, `[ "$(${count} 2> /dev/null)" != 0 ] || ${occupied}=false`];
}
