/** Resolves a system's targets for one mode, to either the live targets or their rehearsal replacements. */
import type { SandboxSpec } from '../../../contract/front-matter.ts';
import { quoteTemplate } from '../../../contract/quoting.ts';
import type { PinnedTarget } from '../../../contract/runbook.ts';
import { type Target, type SystemFile, usesRootlessDocker } from '../../../contract/system.ts';
import { closestWord } from '../../base/files/lint-finding.ts';
import { type PlacedCommand, toArgv } from '../../base/shell/placed-command.ts';
import { behaviourOf, kindOf } from './targets/behaviour-of.ts';
import { ASK_CLUSTER, PINNED_FIELDS } from './targets/kubernetes.ts';
import { parentNameOf } from './targets/parent-name.ts';
import { THROWAWAY_LOGIN, throwawayHost } from './targets/throwaway-host.ts';
import { TargetError, type ResolvedTarget } from './targets/target-behaviour.ts';
import { listOutsideDatabases } from './cluster/outside-databases.ts';
import { databasePodName, inDatabasePod, sandboxClusterOf } from './cluster/sandbox-cluster.ts';
import { modelOf } from './platforms/models.ts';
import type { PlatformModel } from './platforms/platform-model.ts';
import type { TargetUse } from '../../../contract/engine-work.ts';
import { standbyOf } from '../../../contract/standby.ts';

/** This target always exists. Its steps run locally in every mode. */
export const THIS_LAPTOP = 'laptop';

/** Thrown when a target has no replacement in a rehearsal. */
export class NoSandbox extends Error {
  override readonly name = 'NoSandbox';
  /** What a rehearsal of the step requires. */
  readonly requires: string;

  constructor(target: string, requires?: string) {
    super(target);
    this.requires = requires ?? `A sandbox for target ${target}, defined under "rehearsal.places" in the system file.`;
  }
}

export const sandboxName = (place: string): string => `place_${place.replaceAll('-', '_')}`;

export class ResolvedTargets {
  readonly system: SystemFile | null;
  readonly use: TargetUse;
  readonly isRehearsal: boolean;
  /** The target that a throwaway host or namespace replaces in this rehearsal, if any. */
  readonly hosted: string | undefined;
  /** Sandbox resources required by the temporary targets resolved so far. */
  readonly scratch: Record<string, SandboxSpec> = {};
  readonly #isPinned: boolean;
  readonly #sandbox: PlatformModel['sandbox'] | undefined;

  /** @param system Null for a runbook without a system file. */
  constructor(system: SystemFile | null, use: TargetUse, isPinned = use !== 'check') {
    this.system = system;
    this.isRehearsal = use === 'rehearsal' || use === 'hosted';
    this.#sandbox = modelOf(system?.snapshot)?.sandbox;
    const isPossible =
      system !== null && (this.#sandbox !== 'namespace' || typeof sandboxClusterOf(system) !== 'string');
    this.hosted = use === 'hosted' && isPossible ? system.snapshot?.on : undefined;
    this.use = use;
    this.#isPinned = isPinned;
  }

  /**
   * @throws TargetError if the name is unknown.
   * @throws NoSandbox if the target has no replacement in a rehearsal.
   */
  place(name: string): ResolvedTarget {
    if (name === THIS_LAPTOP) return this.#resolved(name, 'laptop', null);
    const live = this.system?.places?.[name];
    const sandbox = this.#sandboxOf(name);
    const inCluster = this.isRehearsal && live !== undefined ? this.#inSandboxCluster(name, live) : null;
    if (inCluster !== null) return inCluster;
    if (name === this.hosted && sandbox !== 'none') return this.#throwaway(name, sandbox);
    if (live !== undefined && sandbox !== 'none' && this.isOnThrowawayHost(name)) return this.#onItsParent(name, live);
    if (typeof sandbox === 'object') return this.#onItsParent(name, sandbox);
    if (live === undefined) throw this.#unknown(name);
    if (!this.isRehearsal) return this.#onItsParent(name, live);
    if (sandbox === 'none') throw new NoSandbox(name);
    return (sandbox === undefined ? this.#insideSandbox(name, live) : null) ?? this.#temporary(name, live);
  }

  /** Only a rebuild has a throwaway host. Any other runbook changes the sandbox server itself. */
  #sandboxOf(name: string): Target | 'temporary' | 'none' | undefined {
    const sandbox = this.isRehearsal ? this.system?.rehearsal?.places?.[name] : undefined;
    const isForRebuild = name === this.system?.snapshot?.on && this.system.rehearsal?.rebuild_only === true;
    return isForRebuild && name !== this.hosted ? undefined : sandbox;
  }

  /** Such a target always follows the host: the application needs it there, and its own address leads nowhere. */
  isOnThrowawayHost(name: string): boolean {
    const place = this.system?.places?.[name];
    const parent = place === undefined ? undefined : parentNameOf(place);
    return name === this.hosted || (parent !== undefined && this.isOnThrowawayHost(parent));
  }

  /** To its children it is an SSH host with a root login, so they compile as they do for a live rebuild. */
  #throwaway(name: string, sandbox: Target | 'temporary' | undefined): ResolvedTarget {
    const server = typeof sandbox === 'object' ? this.#onItsParent(name, sandbox) : null;
    const runs = this.#sandbox;
    if (this.system === null || runs === undefined || runs === 'namespace') throw new NoSandbox(name);
    if (server !== null && kindOf(server.definition) !== 'ssh') throw new NoSandbox(name);
    this.scratch[sandboxName(name)] = {
      kind: 'host',
      system: this.system.system,
      runs,
      ...(server === null ? {} : { on: toArgv(wrapForTarget(server, { argv: ['sh'], env: {} })) }),
      ...(standbyOf(this.system) !== null && { is_standby: true }),
    };
    const behaviour = throwawayHost(`{{scratch.${sandboxName(name)}.path}}`, server);
    return { name, definition: { ssh: THROWAWAY_LOGIN }, behaviour, parent: null, isTemporary: false };
  }

  /** Only a rebuild uses the sandbox cluster, because only its steps isolate the namespace. */
  #inSandboxCluster(name: string, live: Target): ResolvedTarget | null {
    const { system, hosted } = this;
    if (system === null || this.#sandbox !== 'namespace') return null;
    if (name === system.snapshot?.on) {
      const sandbox = sandboxClusterOf(system);
      if (typeof sandbox === 'string') throw new NoSandbox(name, sandbox);
      if (hosted === undefined) throw new NoSandbox(name, 'A rehearsal of the rebuild.');
      const { kubernetes, kubeconfig, namespace = `rehearsal-${system.system}`.slice(0, 63) } = sandbox;
      const context = kubernetes === 'current' ? '' : kubernetes;
      this.scratch[sandboxName(name)] = { kind: 'namespace', system: system.system, context, kubeconfig, namespace };
      return this.#resolved(name, { ...sandbox, namespace: `{{scratch.${sandboxName(name)}.namespace}}` }, null);
    }
    const outside = listOutsideDatabases(system).find(({ place }) => place === name);
    const inPod = inDatabasePod(system, live);
    if (hosted === undefined || outside === undefined || inPod === undefined) return null;
    const pod = this.#resolved(`${name}-pod`, { pod: databasePodName(outside.engine), on: hosted }, this.place(hosted));
    return this.#resolved(name, inPod, pod);
  }

  #resolved(name: string, definition: Target, parent: ResolvedTarget | null, isTemporary = false): ResolvedTarget {
    const settings = this.system?.snapshot;
    const isRootless = !this.isRehearsal && name === settings?.on && usesRootlessDocker(settings);
    const behaviour = behaviourOf(definition, { name, parent, isPinned: this.#isPinned, isRootless });
    return {
      name,
      definition,
      behaviour,
      parent,
      isRootless,
      isTemporary: isTemporary || parent?.isTemporary === true,
    };
  }

  #onItsParent(name: string, definition: Target): ResolvedTarget {
    const parent = parentNameOf(definition);
    return this.#resolved(name, definition, parent === undefined ? null : this.place(parent));
  }

  /** A target follows its parent into the sandbox, unless it has its own address, which would point to production. */
  #insideSandbox(name: string, live: Target): ResolvedTarget | null {
    const parent = parentNameOf(live);
    if (parent === undefined || parent === THIS_LAPTOP || hasOwnAddress(live)) return null;
    return this.#has(parent) ? this.#onItsParent(name, live) : null;
  }

  #temporary(name: string, live: Target): ResolvedTarget {
    const made = this.#resolved(name, live, null).behaviour.temporary?.(`scratch.${sandboxName(name)}`);
    if (made === undefined) throw new NoSandbox(name);
    this.scratch[sandboxName(name)] = made.spec;
    return this.#resolved(name, made.place, null, true);
  }

  #unknown(name: string): TargetError {
    const message = `Unknown target: ${name}.`;
    if (this.system === null)
      return new TargetError(message, "Define targets in system.yaml, in the runbook's folder.");
    const meant = closestWord(name, Object.keys(this.system.places ?? {}));
    return new TargetError(
      message,
      meant === null ? 'Add the target to the "places" field in the system file.' : `Did you mean ${meant}?`,
    );
  }

  /** Expands `{{place.NAME.FIELD}}`. Values that are only known at run time remain templates. */
  fill(text: string): string {
    return text.replace(
      /\{\{\{\{|\{\{place\.([\w-]+)\.([a-z]+)([|a-z]*)\}\}/gu,
      (whole, name: string | undefined, field: string, marks: string) => {
        if (name === undefined) return whole;
        const { behaviour, definition } = this.place(name);
        const value = behaviour.fields[field];
        if (value !== undefined) return quoteTemplate(value, marks);
        if (kindOf(definition) === 'kubernetes' && PINNED_FIELDS.some((one) => one === field)) return whole;
        const known = Object.keys(behaviour.fields).filter((one) => behaviour.fields[one] !== undefined);
        throw new TargetError(
          `Target ${name} has no field ${field}.`,
          `Available fields: ${known.join(', ') || 'none'}.`,
          ['id'],
        );
      },
    );
  }

  /** Returns the clusters to pin in this mode. */
  pins(): PinnedTarget[] {
    const unpinned = new ResolvedTargets(this.system, this.use, false);
    const names = Object.keys({ ...this.system?.places, ...(this.isRehearsal ? this.system?.rehearsal?.places : {}) });
    return names.flatMap((name) => {
      const definition =
        (this.isRehearsal ? this.system?.rehearsal?.places : this.system?.places)?.[name] ??
        this.system?.places?.[name];
      if (typeof definition !== 'object' || !('kubernetes' in definition) || !this.#has(name)) return [];
      const ask = (resolver: ResolvedTargets): string[] =>
        toArgv(wrapForTarget(resolver.place(name), { argv: ASK_CLUSTER, env: {} })).filter(
          // The sandbox's namespace is created later, and the answer does not depend on it.
          (word) => !word.startsWith('--namespace={{scratch.'),
        );
      const { kubeconfig = '', new: isNew = false } = definition;
      return [{ name, ask: ask(unpinned), ask_again: ask(this), kubeconfig, is_new: isNew }];
    });
  }

  #has(name: string): boolean {
    try {
      return this.place(name).name === name;
    } catch (thrown) {
      if (thrown instanceof NoSandbox) return false;
      throw thrown;
    }
  }
}

function hasOwnAddress(place: Target): boolean {
  if (place === 'laptop' || 'kubernetes' in place) return true;
  return 'host' in place && place.host !== undefined && !/^(?:localhost$|127\.0\.0\.1$|\/)/u.test(place.host);
}

/** Wraps the command so that it runs on the target when started from this laptop, or from a target around it. */
export function wrapForTarget(
  place: ResolvedTarget | null,
  command: PlacedCommand,
  from?: ResolvedTarget,
): PlacedCommand {
  return place === null || place === from ? command : wrapForTarget(place.parent, place.behaviour.enter(command), from);
}

/**
 * Returns the nearest host or volume, or null for this laptop. A command there does not require the folder or database to exist.
 */
export function machineOf(place: ResolvedTarget | null): ResolvedTarget | null {
  if (place === null) return null;
  return ['laptop', 'ssh', 'pod', 'container', 'volume'].includes(kindOf(place.definition))
    ? place
    : machineOf(place.parent);
}

/** Returns the SSH host that a target runs on, also in a container. Returns null for this laptop and for a cluster. */
export function sshHostOf(place: ResolvedTarget | null): ResolvedTarget | null {
  if (place === null || kindOf(place.definition) === 'kubernetes') return null;
  return kindOf(place.definition) === 'ssh' ? place : sshHostOf(place.parent);
}

/** Returns a description such as "the database shop, on root@shop.example.com". */
export function describePlace(place: ResolvedTarget): string {
  if (place.isTemporary) return `a temporary sandbox for ${place.name} on this laptop`;
  const below = place.parent?.behaviour.fields['path'] === undefined ? place.parent : machineOf(place.parent);
  return below === null ? place.behaviour.title : `${place.behaviour.title}, on ${describePlace(below)}`;
}
