/** Derives implicit checks from the system file and the runbook's steps. */
import { deriveRdsChecks } from './rds.ts';
import { escrowSourcesOf } from '../../../contract/front-matter.ts';
import { listClientChecks, programsOfCheck } from '../../../contract/health-checks.ts';
import type { CheckBlock } from '../../../contract/check.ts';
import type { Check, Runbook, Step } from '../../../contract/runbook.ts';
import { isRebuild, stageRequestOf } from '../../../contract/step.ts';
import { checkIdOfBackup, type SystemFile } from '../../../contract/system.ts';
import { databasePathOf } from '../../databases/registry.ts';
import { commandLinesOf } from '../format/commands.ts';
import { evaluateExpression, valueTypes } from '../format/expression.ts';
import { neededPrograms } from '../format/needed-programs.ts';
import { checkOfBackup } from './backups.ts';
import { isClaim } from './targets/claim.ts';
import { toArgv } from '../../base/shell/placed-command.ts';
import { FOLDER_PROGRAMS } from '../../databases/folder/load.ts';
import type { ResolvedTarget } from './targets/target-behaviour.ts';
import { describePlace, machineOf, wrapForTarget, ResolvedTargets } from './resolved-targets.ts';
import { deriveSnapshotChecks } from './snapshot-checks.ts';
import { variablesIn } from '../../base/shell/template.ts';
import { listForms, purposeOfVerb } from '../../../contract/team-scripts.ts';

/** A target's check id is this prefix followed by the target name. */
export const TARGET_CHECK_PREFIX = 'place-';

type Unfinished = Pick<Runbook, 'front' | 'steps' | 'checks'>;
/** A check without a severity, which depends on whether the run requires the check. */
interface Derived {
  block: CheckBlock;
  steps: Step[];
  /** Whether the runbook references the check even though no step requires it. */
  isNamed?: boolean;
  /** The severity that the system file specifies. */
  severity?: CheckBlock['severity'] | undefined;
}

/**
 * A check in the runbook overrides a derived check with the same id.
 * @param named Check ids that other blocks reference.
 */
export function deriveChecks(runbook: Unfinished, system: SystemFile, named: readonly string[]): Check[] {
  const steps = runbook.steps.filter(({ block }) => (block.modes?.live ?? 'run') === 'run' && block.teardown !== true);
  const isNeeded = neededByDefault(runbook);
  const backups = backupChecks(runbook, system, named);
  const snapshots: Derived[] = deriveSnapshotChecks(steps, system, runbook.front);
  // A rebuild creates every target except the host.
  const placed = isRebuild(runbook) ? steps.filter(({ block }) => block.at?.verb !== undefined) : steps;
  return [
    ...backups,
    ...snapshots,
    ...rdsChecks(steps, runbook, system),
    ...keyChecks(steps, system),
    ...targetChecks(placed, system),
    ...toolChecks(steps, runbook, system),
  ]
    .filter(
      ({ block, steps: from, isNamed = false }) =>
        (from.length > 0 || isNamed) && !runbook.checks.some(({ id }) => id === block.id),
    )
    .map(({ block, steps: from, severity }) => ({
      id: block.id,
      line: 1,
      follows: from.map(({ id }) => id),
      block: { ...block, severity: severity ?? (from.some(isNeeded) ? block.severity : 'warning') },
    }));
}

/** Steps that are off the default path, or that depend on a decision, must not block the start of a run. */
function neededByDefault(runbook: Unfinished): (step: Step) => boolean {
  const defaults = Object.entries(runbook.front.params ?? {}).flatMap(([name, param]) =>
    param.default === undefined ? [] : [[name, String(param.default)] as const],
  );
  const standIns = new Set(runbook.steps.map(({ block }) => block.alternate?.step));
  const types = valueTypes(runbook);
  const judged = new Map<string, boolean>();
  return ({ id, block: { when } }) => {
    if (when === undefined || standIns.has(id)) return !standIns.has(id);
    if (!judged.has(when)) {
      const result = evaluateExpression(when, types, Object.fromEntries(defaults));
      judged.set(when, result.kind === 'value' && result.value);
    }
    return judged.get(when) === true;
  };
}

const asPartOfId = (name: string): string =>
  name
    .toLowerCase()
    .replace(/[^a-z0-9]+/gu, '-')
    .slice(0, 50);

function backupChecks({ front, steps }: Unfinished, system: SystemFile, named: readonly string[]): Derived[] {
  const ofComponents = (front.components ?? []).flatMap(({ covered_by = [] }) => covered_by);
  return Object.entries(system.backups ?? {}).map(([name, backup]) => {
    const id = checkIdOfBackup(name, backup);
    const restores = steps
      .flatMap(({ block }) => stageRequestOf(block) ?? [])
      .filter((request) => request.name === name)
      .map(({ into, backup: { only } }) => ({ into, only }))
      // A value that is only known during the run would keep the check from running.
      .filter(({ only = '' }) => variablesIn(only).every((one) => front.params?.[one]?.default !== undefined));
    return {
      block: checkOfBackup(name, backup, system, front, restores),
      steps: steps.filter(({ block }) =>
        block.kind === 'check' ? block.check === id : stageRequestOf(block)?.name === name,
      ),
      isNamed: [...named, ...ofComponents].includes(id),
      severity: backup.severity,
    };
  });
}

function rdsChecks(steps: readonly Step[], { front }: Unfinished, system: SystemFile): Derived[] {
  const restoring = steps.filter(({ block }) => block.at?.verb === 'restore-rds');
  const rpo = system.targets?.rpo ?? front.targets?.rpo;
  return deriveRdsChecks(system, rpo).map((block) => ({ block, steps: restoring, severity: block.severity }));
}

function keyChecks(steps: readonly Step[], { secrets = {}, places = {} }: SystemFile): Derived[] {
  const unsealKeys = Object.values(places).map(
    (place) => typeof place === 'object' && 'vault' in place && place.unseal_key,
  );
  const hasSnapshot = steps.some(({ block }) => stageRequestOf(block)?.into === 'vault');
  return Object.entries(secrets).flatMap(([name, { sources }]) => {
    const { escrow: key, vault } = escrowSourcesOf({ sources })[0] ?? {};
    if (key === undefined) return [];
    const named = new RegExp(`"secret":"${name}"|secret_file:${name}\\}`, 'u');
    const block: CheckBlock = {
      kind: 'escrow',
      id: `key-${asPartOfId(name)}`,
      title: `The custodians hold the shares of key ${key}`,
      key,
      // Any quorum of Vault shares gives some key, and recovery keys look the same.
      ...((vault !== undefined || (hasSnapshot && unsealKeys.includes(name))) && { level: 'L4' }),
      severity: sources.length === 1 ? 'blocker' : 'warning',
      expires: '30d',
      remedy: "Enroll the key, and verify the custodians' key shares.",
    };
    return [{ block, steps: steps.filter((step) => named.test(JSON.stringify(step.block))) }];
  });
}

/**
 * These checks are only warnings. A target may normally be unreachable from this laptop, and during an incident it may
 * be what was lost.
 */
function targetChecks(steps: readonly Step[], system: SystemFile): Derived[] {
  const resolver = new ResolvedTargets(system, 'check');
  const testedBy = (step: Step): string | undefined =>
    step.block.at === undefined ? undefined : testedTarget(resolver.place(step.block.at.name))?.name;
  return [...new Set(steps.flatMap((step) => testedBy(step) ?? []))].map((name) => {
    const place = resolver.place(name);
    const { run, verify } = place.behaviour.test;
    const block: CheckBlock = {
      kind: 'command',
      id: `${TARGET_CHECK_PREFIX}${name}`,
      title: `Target ${name} is reachable: ${describePlace(place)}`.slice(0, 200).replace(/\{\{?\w*\}?$/u, ''),
      run: toArgv(wrapForTarget(place, { argv: run, env: {} })),
      verify,
      timeout: '30s',
      severity: 'warning',
      expires: '1d',
      remedy: `Check the address and login of ${name} in the system file.`,
    };
    return { block, steps: steps.filter((step) => testedBy(step) === name) };
  });
}

/**
 * Returns the target to test, which is the host for a file or folder. Returns null for this laptop and for a cluster
 * that the run has yet to create.
 */
export function testedTarget(place: ResolvedTarget): ResolvedTarget | null {
  for (let one: ResolvedTarget | null = place; one !== null; one = one.parent)
    if (typeof one.definition === 'object' && 'new' in one.definition && one.definition.new === true) return null;
  const { definition } = place;
  const isPath = typeof definition === 'object' && ('folder' in definition || databasePathOf(definition) !== undefined);
  const tested = isPath ? machineOf(place) : place;
  if (tested !== null && isClaim(tested)) return tested.parent;
  return tested?.definition === 'laptop' ? null : tested;
}

function programsOfScripts({ block }: Step): string[] {
  const { into, shell = [] } = stageRequestOf(block) ?? {};
  const isOnLaptop = shell[0] === 'sh';
  return into === 'folder' && isOnLaptop ? FOLDER_PROGRAMS : [];
}

/** The client of a proposed check is no requirement for a start. Without it, that check is not verified. */
function programsOfClientChecks({ block }: Step, system: SystemFile): string[] {
  if (block.at?.verb !== 'client-checks') return [];
  return listClientChecks(system).flatMap((check) => (check.proposed === true ? [] : programsOfCheck(check)));
}

function programsOfTeamScripts({ block }: Step, { scripts }: SystemFile): string[] {
  const purpose = purposeOfVerb(block.at?.verb);
  return listForms(purpose && scripts?.[purpose]).flatMap(({ programs = [] }) => programs);
}

function toolChecks(steps: readonly Step[], { checks }: Unfinished, system: SystemFile): Derived[] {
  const users = new Map<string, Step[]>();
  for (const step of steps) {
    const lines = commandLinesOf(step.block).filter(({ use }) => use !== 'rehearsal' && use !== 'alternate');
    const named = lines.flatMap(({ argv }) => neededPrograms(argv));
    const stored = [...programsOfClientChecks(step, system), ...programsOfTeamScripts(step, system)];
    for (const program of new Set([...named, ...programsOfScripts(step), ...stored]))
      if (/^[a-z][\w.+-]*$/iu.test(program)) users.set(program, [...(users.get(program) ?? []), step]);
  }
  return [...users]
    .filter(([tool]) => !checks.some(({ block }) => block.kind === 'tool' && block.tool === tool))
    .map(([tool, from]) => ({
      steps: from,
      block: {
        kind: 'tool',
        id: `tool-${asPartOfId(tool)}`,
        title: `${tool} is available on this laptop`,
        tool,
        severity: 'blocker',
        expires: '30d',
        remedy: `Install ${tool}, or add it to the kit's toolbox.`,
      },
    }));
}
