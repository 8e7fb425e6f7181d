/**
 * Collects the entries to add to a system file and its runbook, and gives them unique names. All strings are templates.
 */
import { isDeepStrictEqual } from 'node:util';
import type { SystemFile } from '../../../contract/system.ts';
import type { WrittenStep } from '../../../contract/written-step.ts';

export type PlannedStep = { title: string; prose?: string | undefined } & WrittenStep;

export interface PlanContext {
  plan: SystemPlan;
  system: string;
  /** The runbook's folder. */
  into: string;
}

export const SECTIONS = ['values', 'secrets', 'backups', 'places'] as const;
type Section = (typeof SECTIONS)[number];
type Entries = { [S in Section]: NonNullable<SystemFile[S]> };

/** @param more Suffix to append if `wanted` is taken. If that name is taken too, a number is appended. */
function freeName(wanted: string, more: string, joint: string, isFree: (name: string) => boolean): string {
  const longer = more === '' || more === wanted ? wanted : `${wanted}${joint}${more.replaceAll('-', joint)}`;
  for (let count = 0; ; count += 1) {
    const name = count === 0 ? wanted : count === 1 ? longer : `${longer}${joint}${count}`;
    if (isFree(name)) return name;
  }
}

/** Drops undefined fields, as serialising to a file would. */
const asWritten = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

export class SystemPlan {
  readonly entries: Entries = { values: {}, secrets: {}, backups: {}, places: {} };
  /** The steps that restore data. */
  readonly steps: PlannedStep[] = [];
  /** The reason why an automatic rehearsal is not possible. */
  cannotRehearse: string | undefined;
  readonly existing: SystemFile | null;
  readonly #taken: ReadonlySet<string>;

  /** @param taken Step ids and parameter names that the runbook already uses. */
  constructor(existing: SystemFile | null = null, taken: readonly string[] = []) {
    this.existing = existing;
    this.#taken = new Set(taken);
  }

  /** Returns the name that was assigned to the entry. */
  add<S extends Section>(section: S, wanted: string, entry: Entries[S][string], more = ''): string {
    const present = { ...this.existing?.[section], ...this.entries[section] };
    const isFree = (name: string): boolean =>
      !Object.hasOwn(present, name) && !(section === 'values' && this.#taken.has(name));
    const name = freeName(wanted, more, section === 'backups' || section === 'places' ? '-' : '_', isFree);
    Object.assign(this.entries[section], { [name]: entry });
    return name;
  }

  /** Returns the name of an identical entry, or null. */
  find<S extends Section>(section: S, entry: Entries[S][string]): string | null {
    const present = Object.entries({ ...this.existing?.[section], ...this.entries[section] });
    return present.find(([, other]) => isDeepStrictEqual(asWritten(other), asWritten(entry)))?.[0] ?? null;
  }

  share<S extends Section>(section: S, wanted: string, entry: Entries[S][string], more = ''): string {
    return this.find(section, entry) ?? this.add(section, wanted, entry, more);
  }

  addStep(step: PlannedStep, more = ''): void {
    const isFree = (id: string): boolean => !this.#taken.has(id) && !this.steps.some((one) => one.id === id);
    this.steps.push({ ...step, id: freeName(step.id, more, '-', isFree) });
  }
}
