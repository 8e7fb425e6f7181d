/** Pure functions that find which parts of a runbook depend on a service, and what their fallbacks are. */
import { describeVaultSecret } from '../../../contract/vault.ts';
import type { SecretSource } from '../../../contract/front-matter.ts';
import type { UnavailableDependency, Dependent } from '../../../contract/service-status.ts';
import type { Audience, Runbook, Step } from '../../../contract/runbook.ts';
import { describeFallback, stageRequestOf } from '../../../contract/step.ts';

/** Returns every service that a runbook declares as a dependency. */
export function listDependencies({ front, steps, checks, audiences }: Runbook): string[] {
  const sources = Object.values(front.secrets ?? {}).flatMap((secret) => secret.sources);
  return [
    ...new Set([
      ...(front.lost ?? []),
      ...steps.flatMap(({ block }) => [...(block.needs_alive ?? []), ...(block.alternate?.when_dead ?? [])]),
      ...steps.flatMap(({ block }) => stageRequestOf(block)?.needs_alive ?? []),
      ...checks.flatMap(({ block }) => block.needs_alive ?? []),
      ...sources.flatMap((source) => (typeof source === 'object' ? (source.needs_alive ?? []) : [])),
      ...audiences.flatMap(({ channels }) => channels.map(kindOf)),
    ]),
  ];
}

/** Returns the dependents in runbook order: secrets, checks, steps and audiences. */
export function dependentsOf(runbook: Runbook, on: string): Dependent[] {
  return [...secretsOn(runbook, on), ...checksOn(runbook, on), ...stepsOn(runbook, on), ...audiencesOn(runbook, on)];
}

/** Returns the runbook's dependencies that are marked as down, or that its scenario lists as lost. */
export function findDownDependencies(runbook: Runbook, marked: readonly string[]): UnavailableDependency[] {
  const lost = runbook.front.lost ?? [];
  return [...new Set([...marked, ...lost])].flatMap((on): UnavailableDependency[] => {
    const dependents = dependentsOf(runbook, on);
    return dependents.length === 0 ? [] : [{ on, because: lost.includes(on) ? 'scenario' : 'marked', dependents }];
  });
}

/** Returns true if a vital dependent has no fallback, which blocks the recovery. */
export function blocksRecovery({ dependents }: UnavailableDependency): boolean {
  return dependents.some(({ vital, otherwise }) => vital && otherwise === null);
}

/**
 * Returns the audiences that use this channel, with their next channel as the fallback. A missed message does not block
 * a recovery.
 */
function audiencesOn({ audiences }: Runbook, on: string): Dependent[] {
  return audiences.flatMap(({ id, title = id, channels }): Dependent[] => {
    const kinds = channels.map(kindOf);
    const other = kinds.find((kind) => kind !== on);
    return kinds.some((kind) => kind === on)
      ? [
          {
            kind: 'audience',
            id,
            title: `Notification to ${title}`,
            otherwise: other === undefined ? null : `via ${other}`,
            vital: false,
          },
        ]
      : [];
  });
}

function kindOf(channel: Audience['channels'][number]): string {
  return typeof channel === 'string' ? channel : channel.kind;
}

/** Ignores steps that a live run skips, and teardown steps, which run after the service is restored. */
function stepsOn(runbook: Runbook, on: string): Dependent[] {
  const { steps } = runbook;
  return steps.flatMap((step): Dependent[] => {
    const { alternate, modes, teardown } = step.block;
    if (teardown === true || (modes?.live ?? 'run') !== 'run') return [];
    const stage = stageRequestOf(step.block);
    const other = stage?.needs_alive.includes(on) === true ? stage.backup.or_at : undefined;
    if (other !== undefined && !needsOf(runbook, step).includes(on))
      return [{ kind: 'step', id: step.id, title: step.title, otherwise: `from ${other.at}`, vital: true }];
    if (!needsOf(runbook, step).includes(on) && alternate?.when_dead.includes(on) !== true) return [];
    return [{ kind: 'step', id: step.id, title: step.title, otherwise: otherWay(step, steps, on), vital: true }];
  });
}

/** A check step inherits the dependencies of its check. */
function needsOf({ checks }: Runbook, { block }: Step): readonly string[] {
  const check = block.kind === 'check' ? checks.find(({ id }) => id === block.check) : undefined;
  return [...(block.needs_alive ?? []), ...(check?.block.needs_alive ?? [])];
}

function otherWay({ block: { alternate } }: Step, steps: readonly Step[], on: string): string | null {
  if (alternate?.when_dead.includes(on) !== true) return null;
  return describeFallback(alternate, (wanted) => steps.find(({ id }) => id === wanted)?.title);
}

/** Checks have no fallback, because the thing that they examine is unreachable. */
function checksOn({ checks }: Runbook, on: string): Dependent[] {
  return checks.flatMap(({ block }): Dependent[] =>
    block.needs_alive?.includes(on) === true
      ? [{ kind: 'check', id: block.id, title: block.title, otherwise: null, vital: block.severity === 'blocker' }]
      : [],
  );
}

function secretsOn({ front }: Runbook, on: string): Dependent[] {
  return Object.entries(front.secrets ?? {}).flatMap(([name, { sources }]): Dependent[] => {
    const needs = sources.map((source) => typeof source === 'object' && source.needs_alive?.includes(on) === true);
    if (!needs.includes(true)) return [];
    const other = sources[needs.indexOf(false)];
    return [
      {
        kind: 'secret',
        id: name,
        title: `Secret ${name}`,
        otherwise: other === undefined ? null : describeSource(other),
        vital: true,
      },
    ];
  });
}

function describeSource(source: SecretSource): string {
  if (source === 'prompt') return 'entered manually';
  if ('escrow' in source && source.vault !== undefined)
    return `from the ${describeVaultSecret(source.vault)}, in the snapshot that key escrow ${source.escrow} opens`;
  if ('escrow' in source) return `from key escrow ${source.escrow}`;
  if ('file' in source) return `from the file ${source.file}`;
  return 'env' in source ? `from the environment variable ${source.env}` : `from the keyring entry ${source.keychain}`;
}
