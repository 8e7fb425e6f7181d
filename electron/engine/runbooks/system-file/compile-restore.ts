/**
 * Compiles a `restore` step. The backup is read, loaded next to the existing data and counted before it is swapped in.
 */
import { STAGE_FACTS, type StageRequest } from '../../../contract/stage-request.ts';
import type { StepAction } from '../../../contract/step.ts';
import type { Backup, Target } from '../../../contract/system.ts';
import type { WrittenStepOf } from '../../../contract/written-step.ts';
import { RestoreKind } from '../../../contract/databases.ts';
import { closestWord } from '../../base/files/lint-finding.ts';
import { withQuotedValues } from '../../base/shell/placed-command.ts';
import { engineOf, type BoundDatabase, databaseOf } from '../../databases/registry.ts';
import { probeOfBackup } from './backups.ts';
import { kindOf } from './targets/behaviour-of.ts';
import { isVeleroPath } from '../../../contract/velero.ts';
import { TargetError, type ResolvedTarget } from './targets/target-behaviour.ts';
import { machineOf, ResolvedTargets, sshHostOf } from './resolved-targets.ts';
import type { StepPlacer } from './step-placer.ts';
import type { LoadTarget } from '../../databases/core/load-target.ts';
import { planLoad } from '../../databases/plan-load.ts';
import { modelOf } from './platforms/models.ts';
import { usualPathOfVolume } from './rebuild/data-of-target.ts';
import { secretsOfProbe } from '../format/probe-secrets.ts';
import { claimActions } from './cluster/claim-actions.ts';
import { unsealActions } from './rebuild/database-targets.ts';
import { GROUP_MAP, USER_MAP } from './rebuild/rebuild-values.ts';
import { planStandbyLoad } from '../../databases/standby-load.ts';
import { STANDBY_DATA_IN_SANDBOX, standbyOf } from '../../../contract/standby.ts';

type Restore = WrittenStepOf<'restore'>;

const FOLDER_INPUT = { data: "a tar archive of the folder's contents", others: [] };

export function compileRestore(
  step: Restore,
  placer: StepPlacer,
): Pick<Restore, 'needs_alive'> & { actions: StepAction[] } {
  const backup = findBackup(step, placer.resolver);
  const place = placer.place();
  const database = databaseOf(place.definition);
  const prefix = step.id.replaceAll('-', '_').slice(0, 48);
  const loadTarget = loadTargetOf(step, placer, prefix);
  const { into, mode, name: target, owner, isNewHost } = loadTarget;
  const { system } = placer.resolver;
  const stage: StageRequest = {
    name: step.backup,
    backup: probeOfBackup({ ...backup, only: step.only ?? backup.only, database: step.database ?? backup.database }),
    needs_alive: backup.needs_alive ?? [],
    secrets: secretsOfProbe(probeOfBackup(backup), system),
    time: step.time,
    before: step.before ?? '',
    copy: step.copy,
    replace: mode === 'all-databases' ? false : step.replace,
    all_databases: mode === 'all-databases' ? true : undefined,
    newest: withQuotedValues(backup.newest ?? '', database?.engine.sql?.quotes ?? {}),
    into,
    known_as: nameInBackup(
      new ResolvedTargets(system, 'check').place(system?.places?.[step.on] === undefined ? 'laptop' : step.on),
    ),
    target,
    volume: volumeOf(place),
    owner: owner ?? '',
    is_new: isNewFolder(system?.places?.[step.on]) ? true : undefined,
    was_occupied: isNewHost === true ? '{{target_occupied}}' : undefined,
    new_ids: newIdsOf(loadTarget, placer.resolver),
    shell: shellOf(place, placer),
    saves_dump: placeOfSavedDump(loadTarget),
    prefix,
  };
  const needed = [...(step.needs_alive ?? []), ...(backup.or_at === undefined ? stage.needs_alive : [])];
  return {
    actions: [
      stageAction(stage, loadTarget),
      ...(claimActions(stage, loadTarget, placer) ?? planLoadFor(loadTarget, prefix, placer.resolver)),
      ...unsealingAfter(step, placer),
    ],
    needs_alive: needed.length === 0 ? undefined : [...new Set(needed)],
  };
}

function planLoadFor(target: LoadTarget, prefix: string, { system, hosted }: ResolvedTargets): StepAction[] {
  if (hosted === undefined || system === null || standbyOf(system) === null) return planLoad(target);
  return planStandbyLoad(target, `${STANDBY_DATA_IN_SANDBOX}/${system.system}/next/${prefix}`);
}

function loadTargetOf(step: Restore, placer: StepPlacer, prefix: string): LoadTarget {
  const place = placer.place();
  const database = databaseOf(place.definition);
  const named = (word: string): string => `${prefix}_${word}`;
  const isNewHost = step.new_host === true && !place.isTemporary;
  const host = hostOfDump(place);
  return {
    into: restoreKindOf(place),
    mode: modeOf(step, database),
    owner: place.behaviour.fields.owner,
    named,
    name: targetOf(place),
    isTemporary: place.isTemporary,
    hasOwnHost: hasOwnHost(place),
    isNewHost,
    hasProductionOwner: hasProductionOwner(isNewHost, placer.resolver),
    databaseFiles: databaseFilesIn(place, placer.resolver),
    isInFolder: isInFolder(database, placer.resolver),
    program: database?.engine.loading.programOf?.(database.target),
    client: (argv, readsInput) => placer.at(place, argv, { readsInput }),
    withFeeder: (argv) => (host === null ? undefined : placer.behindScript(place, host, argv)),
    isInContainer: machineOf(place) !== host,
    withLogin: (argv) => [...place.behaviour.enter({ argv, env: {} }).argv],
    onMachine: (argv, readsInput) => placer.onMachineOf(place, argv, readsInput),
    fact: (fact) => `{{${named(fact)}}}`,
  };
}

/** A rebuild has a stage for this, after all data is back. */
const unsealingAfter = (step: Restore, placer: StepPlacer): StepAction[] =>
  step.new_host === true ? [] : unsealActions(placer, placer.place());

function restoreKindOf({ name, definition }: ResolvedTarget): RestoreKind {
  const kind = RestoreKind.safeParse(kindOf(definition).replace('volume', 'folder')).data;
  if (kind !== undefined) return kind;
  throw new TargetError(
    `Target ${name} does not support restores.`,
    `Specify a ${RestoreKind.options.join(', ')} or volume target.`,
  );
}

/** A new host is assumed to be empty, so that its dump is loaded once. */
function placeOfSavedDump(target: LoadTarget): StageRequest['saves_dump'] {
  const { into, mode, isNewHost } = target;
  if (into === 'folder' || mode === 'all-databases' || isNewHost === true) return undefined;
  if (engineOf(into).loading.loadsTwice !== true) return undefined;
  return target.hasOwnHost === true ? 'target' : 'laptop';
}

/** A server whose client runs on this laptop can be anywhere. */
function shellOf(place: ResolvedTarget, placer: StepPlacer): StageRequest['shell'] {
  const isServer = (databaseOf(place.definition)?.by ?? 'path') !== 'path';
  const isHere = (machineOf(place)?.definition ?? 'laptop') === 'laptop';
  return isServer && isHere
    ? undefined
    : placer.onMachineOf(hostOfDump(place) ?? place, ['sh', '-c', '{{row.script}}'], true);
}

/** Returns the host that could restore a server's dump and load it, or null. */
const hostOfDump = (place: ResolvedTarget): ResolvedTarget | null =>
  databaseOf(place.definition)?.engine.loading.outline === undefined ? null : sshHostOf(place);

const hasOwnHost = (place: ResolvedTarget): boolean =>
  ['ssh', 'pod', 'container'].includes(kindOf(machineOf(place)?.definition ?? 'laptop'));

function isInFolder(database: BoundDatabase | undefined, { system }: ResolvedTargets): boolean {
  const holder = system?.places?.[database?.target.on ?? ''];
  return holder !== undefined && ['folder', 'volume'].includes(kindOf(holder));
}

function databaseFilesIn(
  { name }: ResolvedTarget,
  { system }: ResolvedTargets,
): NonNullable<LoadTarget['databaseFiles']> {
  return Object.values(system?.places ?? {}).flatMap((place) => {
    const database = databaseOf(place);
    if (database?.engine.file === undefined || database.target.on !== name) return [];
    return { path: database.address, companions: database.engine.file.companions };
  });
}

function modeOf({ all_databases: isAll, replace }: Restore, database: BoundDatabase | undefined): LoadTarget['mode'] {
  const onlyAdds = database?.engine.loading.onlyAdds?.(database.target) === true;
  if (isAll !== true && !onlyAdds) return replace === false ? 'new' : 'replace';
  if (database === undefined || database.by === 'path')
    throw new TargetError('all_databases requires a database server.', 'Remove it, or specify a different target.', [
      'all_databases',
    ]);
  if (replace === true)
    throw new TargetError('This restore cannot replace existing data.', 'Remove replace, and use an empty server.', [
      'replace',
    ]);
  return 'all-databases';
}

/** Only a rebuild of systemd services creates accounts. A container brings its own ids. */
function newIdsOf({ into, isNewHost }: LoadTarget, { system }: ResolvedTargets): StageRequest['new_ids'] {
  const hasAccounts = isNewHost === true && modelOf(system?.snapshot)?.hasContainers === false;
  return hasAccounts && into === 'folder' ? { users: `{{${USER_MAP}}}`, groups: `{{${GROUP_MAP}}}` } : undefined;
}

const hasProductionOwner = (isNewHost: boolean, { system }: ResolvedTargets): boolean =>
  isNewHost && modelOf(system?.snapshot)?.keepsOwners === true;

const isNewFolder = (place?: Target): boolean => typeof place === 'object' && 'folder' in place && place.new === true;

const targetOf = ({ behaviour: { fields } }: ResolvedTarget): string => fields['database'] ?? fields['path'] ?? '';

function volumeOf({ behaviour }: ResolvedTarget): StageRequest['volume'] {
  const { volume: name, engine } = behaviour.fields;
  return name === undefined || engine === undefined ? undefined : { engine, name };
}

function nameInBackup(place: ResolvedTarget): string {
  const { volume } = place.behaviour.fields;
  return volume === undefined ? targetOf(place) : usualPathOfVolume(volume);
}

function findBackup({ backup: name }: Restore, { system }: ResolvedTargets): Backup {
  const backup = system?.backups?.[name];
  if (backup !== undefined) return backup;
  const meant = closestWord(name, Object.keys(system?.backups ?? {}));
  const fix = meant === null ? 'Add it to backups in the system file.' : `Did you mean ${meant}?`;
  throw new TargetError(`Unknown backup: ${name}.`, fix, ['backup']);
}

export const describeTime = (time: string): string =>
  `If a point in time is set (${time}), use the latest backup before it, and replay any WAL archive up to that time.`;

function stageAction(stage: StageRequest, { named, fact }: LoadTarget): StepAction {
  const { name, backup, before, into, all_databases: isAll = false } = stage;
  const { at, or_at: other, only, cipher, endpoint, ca, wal } = backup;
  const input = into === 'folder' ? FOLDER_INPUT : engineOf(into).loading.describeInput(isAll);
  const sentences = [
    `Use the latest backup at ${at}${other === undefined ? '' : `, falling back to ${other.at}`}.`,
    ...(endpoint === undefined
      ? []
      : [`The object store is ${endpoint}${ca === undefined ? '' : `, with the CA ${ca}`}.`]),
    ...(wal === undefined ? [] : [`The WAL archive is at ${wal}.`]),
    ...(stage.time === undefined ? [] : [describeTime(stage.time)]),
    ...(before === '' ? [] : [`If a cutoff is set (${before}), the backup must be older than that.`]),
    ...(stage.copy === undefined ? [] : ['If the run specifies a restore point, use that instead.']),
  ];
  const preparation = [
    `Fetch it${cipher === undefined ? '' : `, decrypt it with ${cipher.secret}`} and unpack it.`,
    ...(only === undefined ? [] : [`Extract ${only} from it.`]),
    `Save ${input.data} as ${fact('staged')}/data.`,
    ...(stage.new_ids === undefined ? [] : ['Give its files the ids that their owners have on the new host.']),
    ...(isAll ? [] : [`Choose two unused names for ${fact('new')} and ${fact('kept')}.`]),
    ...input.others,
  ];
  return {
    title: `Select a restore point for ${name}, fetch it and read it in full`,
    stage,
    by_hand: [...sentences, ...(isVeleroPath(only) ? [] : preparation)].join(' '),
    capture: Object.fromEntries(STAGE_FACTS.map((one) => [named(one), { json: `/${one}`, type: 'string' }])),
  };
}
