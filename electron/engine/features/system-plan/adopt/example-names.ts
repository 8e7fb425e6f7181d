/** Translates the names in an example's blocks to those of the adopting system, and adds what they refer to. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Param } from '../../../../contract/front-matter.ts';
import type { ListedRestore } from '../../../../contract/listed-step.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import { Target } from '../../../../contract/system.ts';
import { isRecord } from '../../../base/files/plain-data.ts';
import { ownRunbookId } from '../../../runbooks/format/examples.ts';
import { valuesFilledInto, escapeTemplate } from '../../../base/shell/template.ts';
import { parentNameOf } from '../../../runbooks/system-file/targets/parent-name.ts';
import type { RebuildPlan } from '../plan-rebuild.ts';
import { restoresOf } from '../replace-backup.ts';
import type { SystemPlan } from '../system-plan.ts';
import type { Fit } from './fit-template.ts';
import type { ExampleTemplate } from './read-example.ts';

const TARGET_USE = /(?<="on":"|\{\{place\.)[\w-]+/gu;
const FILE_USE = /(?<=\{\{runbook_dir\}\}\/)[\w./-]+/gu;

export function adoptedIdOf({ name, file }: ExampleTemplate, system: string, id: string): string {
  return ownRunbookId(system, id === file.rebuild.runbook ? 'rebuild' : id.replace(`${name}-`, ''));
}

/** Returns the variables of the templates and conditions in any part of a runbook. */
export function variablesOf(part: unknown): string[] {
  const conditions = JSON.stringify(part).match(/(?<="when":")(?:[^"\\]|\\.)*/gu) ?? [];
  const words = conditions.flatMap((when) => when.replace(/\\".*?\\"|'.*?'/gu, '').match(/\w+/gu) ?? []);
  return [...valuesFilledInto(part), ...words];
}

export class ExampleNames {
  readonly fit: Fit;
  /** The plan that has the system file. */
  readonly plan: SystemPlan;
  readonly #restores: ListedRestore[];
  /** Keyed by the example's target. */
  readonly #targets: Map<string, string>;

  /** @param targets The system's name for the example's cluster, and for each of its databases that was found. */
  constructor(fit: Fit, plan: SystemPlan, generated: RebuildPlan, targets: ReadonlyMap<string, string>) {
    this.fit = fit;
    this.plan = plan;
    this.#restores = restoresOf(generated);
    this.#targets = new Map(targets);
    for (const [name, rule] of Object.entries(fit.example.file.places)) {
      if (typeof rule !== 'object' || !('server_of' in rule)) continue;
      const server = parentNameOf(plan.entries.places[targets.get(rule.server_of) ?? ''] ?? 'laptop');
      if (server !== undefined) this.#targets.set(name, server);
    }
  }

  restoreOf(target: string | undefined): ListedRestore | undefined {
    return this.#restores.find(({ on }) => on === this.#targets.get(target ?? ''));
  }

  /** Returns false if the block needs an optional database or parameter that the system does not have. */
  isAvailable(block: object): boolean {
    const { example, values } = this.fit;
    const targets = JSON.stringify(block).match(TARGET_USE) ?? [];
    const lacksTarget = targets.some((name) => Object.hasOwn(example.file.places, name) && !this.#targets.has(name));
    return !lacksTarget && !variablesOf(block).some((name) => values.get(name) === '');
  }

  translate(value: unknown, field = ''): unknown {
    if (Array.isArray(value)) return value.map((item) => this.translate(item));
    if (isRecord(value))
      return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, this.translate(item, name)]));
    if (typeof value !== 'string') return value;
    if (field === 'on') return this.#target(value);
    if (field === 'runbook') return adoptedIdOf(this.fit.example, this.plan.system, value);
    if (field === 'template_file') return this.#file(value);
    return value.replace(TARGET_USE, (name) => this.#target(name)).replace(FILE_USE, (path) => this.#file(path));
  }

  #target(name: string): string {
    const known = this.#targets.get(name);
    const definition = this.fit.example.system.definition.places?.[name];
    if (known !== undefined || definition === undefined) return known ?? name;
    const copy = this.plan.add('places', name, Target.parse(this.translate(definition)));
    this.#targets.set(name, copy);
    return copy;
  }

  /** Several systems can share a folder, so the copy is named after its system. */
  #file(path: string): string {
    const copy = `${this.plan.system}-${path}`;
    this.plan.beside.set(copy, readFileSync(join(this.fit.example.folder, path), 'utf8').replaceAll('\r\n', '\n'));
    return copy;
  }

  /** Returns undefined if the name is no parameter. A default of the example only remains if the template says so. */
  paramOf(name: string, { front, system }: Runbook): Param | undefined {
    const { example, values } = this.fit;
    const rule = example.file.values[name];
    const original = system?.own.includes(name) === true ? front.params?.[name] : example.system.values[name];
    // Without a rehearsal value, a rehearsal would use production's. So the example's is kept under a neutral name.
    const rehearsal = original?.rehearsal?.replaceAll(example.name, 'sandbox').replace(/\.example\b/u, '.invalid');
    const declared = original && { ...original, rehearsal };
    const value = typeof rule === 'object' && 'set' in rule ? rule.set : escapeTemplate(values.get(name) ?? '');
    if (value !== '') return { ...(declared ?? { type: 'string' }), default: value, required: undefined };
    if (declared === undefined || rule === 'keep') return declared;
    if ('glob' in declared) return { type: declared.type, prompt: declared.prompt, required: true };
    const isNeutral = (declared.default ?? '') === '' || declared.type === 'bool' || declared.type === 'enum';
    return isNeutral ? declared : { ...declared, default: undefined, required: true };
  }
}
