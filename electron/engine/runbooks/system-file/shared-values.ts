/** Parameters and front matter that a runbook inherits from its system. */
import type { Param, SecretSpec } from '../../../contract/front-matter.ts';
import type { FormerIds, Runbook } from '../../../contract/runbook.ts';
import { SNAPSHOT_CREDENTIAL, SNAPSHOT_ESCROW, SNAPSHOT_KEY } from '../../../contract/snapshot.ts';
import { SharedFront } from '../../../contract/system.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import type { System } from './system.ts';
import { takesValue } from '../../../contract/shown-params.ts';
import { valuesFilledInto } from '../../base/shell/template.ts';
import { modelOf } from './platforms/models.ts';

/** These fields are merged with the system's entries. Any other field in the runbook overrides the system's. */
const JOINED = ['secrets', 'scratch', 'params'] as const;

const SNAPSHOT_SECRET: SecretSpec = {
  sources: [{ keychain: SNAPSHOT_CREDENTIAL }, { escrow: SNAPSHOT_ESCROW }, 'prompt'],
  prompt: 'Snapshot key',
};

/** @param own The front matter as written. */
export function withSharedFront(own: Record<string, unknown>, { definition, values }: System): Record<string, unknown> {
  const shared: Record<string, unknown> = { ...SharedFront.strip().parse(definition), params: values };
  if (definition.snapshot !== undefined) shared['secrets'] = { [SNAPSHOT_KEY]: SNAPSHOT_SECRET, ...definition.secrets };
  const joined = JOINED.flatMap((field) => {
    const theirs = shared[field];
    const ours = (field === 'params' ? withRehearsalValues(own[field], values) : own[field]) ?? {};
    return isRecord(theirs) && isRecord(ours) ? [[field, { ...theirs, ...ours }] as const] : [];
  });
  const front = { ...shared, ...own, ...Object.fromEntries(joined) };
  const passed = modelOf(definition.snapshot)?.passedVariables ?? [];
  if (passed.length > 0) front['env_pass'] = [...new Set([front['env_pass'] ?? [], passed].flat())];
  return front;
}

/** A runbook's own default must not point a rehearsal outside the system's sandbox. */
function withRehearsalValues(params: unknown, values: System['values']): unknown {
  if (!isRecord(params)) return params;
  return Object.fromEntries(
    Object.entries(params).map(([name, param]) => {
      const rehearsal = values[name]?.rehearsal;
      return [name, rehearsal === undefined || !isRecord(param) ? param : { rehearsal, ...param }];
    }),
  );
}

/** Returns the names of the variables used in templates and conditions. */
export function namesUsedIn({
  front,
  steps,
  checks,
  audiences,
  injects,
  symptoms,
  introduction,
}: Runbook): Set<string> {
  const blocks = [steps, checks, audiences, injects, symptoms, introduction, front.secrets];
  const conditions = [...steps.map(({ block }) => block), ...audiences].flatMap(
    ({ when = '' }) => when.match(/\w+/gu) ?? [],
  );
  return new Set([...valuesFilledInto(blocks), ...conditions]);
}

/** Makes a parameter optional, so it is accepted but never prompted for, and no file lookup is done. */
export function asOptionalParam(param: Param): Param {
  if (param.type === 'file' || param.type === 'directory') return { type: param.type };
  const relaxed = { ...param, required: false, confirm: false };
  delete relaxed.rehearsal;
  return relaxed;
}

/** Limits a full or partial runbook to the system parameters that it uses, and attaches its former IDs. */
export function withSystemNames(runbook: Runbook, { values, former }: System, own: readonly string[]): Runbook {
  if (runbook.system === undefined) return runbook;
  const used = namesUsedIn(runbook);
  for (const name of usedByPins(runbook)) used.add(name);
  const params = { ...runbook.front.params };
  const unasked: Record<string, Param> = {};
  for (const [name, param] of Object.entries(values).filter(([one]) => !own.includes(one))) {
    params[name] = used.has(name) ? param : asOptionalParam(param);
    if (!used.has(name)) unasked[name] = param;
  }
  // A former name in a runbook may match another system parameter, provided the runbook does not use that parameter.
  const ownNames = Object.entries(former.runbooks?.[runbook.front.id]?.renamed_values ?? {});
  const renamed = [
    ...Object.entries(former.renamed_values ?? {}).filter(([old]) => !(old in params)),
    ...ownNames.filter(([old]) => !(old in params) || old in unasked),
  ].filter(([, now]) => now in params);
  const retired = [
    ...renamed.map(([old, now]) => [old, typeOnly(params[now])] as const),
    ...Object.entries(former.unused_values ?? {}).map(
      ([old, type]) =>
        [old, Array.isArray(type) ? { type: 'enum' as const, values: type } : paramOfType(type)] as const,
    ),
  ].filter(([old]) => !(old in params));
  for (const [old, param] of retired) params[old] = unasked[old] = param;
  return {
    ...runbook,
    front: { ...runbook.front, params },
    system: {
      ...runbook.system,
      own: [...own],
      unasked,
      renamed: Object.fromEntries(renamed),
      unused_services: former.unused_services ?? [],
    },
    former: formerIdsOf(runbook, former),
  };
}

/** Compiled commands refer to the pinned context, not to the parameter that selected it. */
function usedByPins({ system, steps }: Runbook): string[] {
  const text = JSON.stringify(steps);
  return [...(system?.pins ?? []), ...(system?.rehearsal.pins ?? [])]
    .filter(({ name }) => text.includes(`{{place.${name}.`))
    .flatMap(({ ask }) => valuesFilledInto(ask));
}

const paramOfType = (type: Exclude<Param['type'], 'enum'>): Param =>
  type === 'datetime' ? { type, format: 'rfc3339' } : { type };

function typeOnly(param: Param = { type: 'string' }): Param {
  return param.type === 'enum' ? { type: 'enum', values: param.values } : paramOfType(param.type);
}

/** A partial runbook (`yaml part` block) inherits the former step and check IDs of the full runbook. */
function formerIdsOf({ front, former = {}, checks, part_of }: Runbook, file: System['former']): FormerIds {
  const { renamed = {}, removed = [], checks: own } = file.runbooks?.[front.id] ?? {};
  const whole = file.runbooks?.[part_of ?? ''] ?? {};
  const shared = { ...file.checks, ...whole.checks };
  const here = Object.entries(shared).filter(([, now]) => checks.some(({ id }) => id === now));
  return {
    renamed: { ...whole.renamed, ...former.renamed, ...renamed },
    removed: [...(whole.removed ?? []).filter((id) => !(id in renamed)), ...(former.removed ?? []), ...removed],
    checks: { ...Object.fromEntries(here), ...own },
  };
}

/** Maps values given under former parameter names to the current names. */
export function withRenamedValues(
  { system }: Pick<Runbook, 'system'>,
  given: Readonly<Record<string, string>>,
): Record<string, string> {
  const moved = Object.entries(given).flatMap(([old, value]) => {
    const now = system?.renamed[old];
    return now === undefined ? [] : [[now, value] as const];
  });
  return { ...Object.fromEntries(moved), ...given };
}

/**
 * Adds the parameters used by called runbooks, so they are requested at the start of the run.
 * @param find Returns null for a missing runbook, which is reported when the call is frozen.
 */
export function withValuesOfCalled(runbook: Runbook, find: (id: string) => Runbook | null): Runbook {
  if (runbook.system === undefined) return runbook;
  const unasked = new Map(Object.entries(runbook.system.unasked));
  const params = { ...runbook.front.params };
  const seen = new Set([runbook.front.id]);
  const visit = ({ steps }: Runbook, given: readonly string[]): void => {
    for (const { block } of steps) {
      const called = block.kind === 'call' && !seen.has(block.runbook) ? find(block.runbook) : null;
      if (block.kind !== 'call' || called === null) continue;
      const set = [...given, ...Object.keys(block.params ?? {})];
      for (const [name, param] of unasked)
        if (!set.includes(name) && takesValue(called, name) && runbook.system?.values.includes(name) === true) {
          params[name] = param;
          unasked.delete(name);
        }
      seen.add(block.runbook);
      visit(called, set);
      seen.delete(block.runbook);
    }
  };
  visit(runbook, []);
  // A copy would miss the cache of `withExposedParams`.
  if (unasked.size === Object.keys(runbook.system.unasked).length) return runbook;
  return {
    ...runbook,
    front: { ...runbook.front, params },
    system: { ...runbook.system, unasked: Object.fromEntries(unasked) },
  };
}
