/** Digests a plan by topic, and names the topics in which two plans differ. No side effects. */
import { hash } from 'node:crypto';
import type { PlanChange, PlanStatus } from '../../../contract/recovery-plan.ts';
import { capitalize, DAY_MS, joinWithAnd } from '../../../contract/wording.ts';
import type { PlanContent, PlannedSystem } from './plan-content.ts';
import type { PlanDigests, PrintedPlan } from './printed-plan.ts';

const VALID_DAYS = 365;

const SYSTEM_TOPICS = ['backups', 'secrets', 'objectives', 'scope', 'checks', 'contacts', 'order'] as const;
const SHARED_TOPICS = ['keys', 'kit', 'fingerprint'] as const;
type Topic = (typeof SYSTEM_TOPICS)[number] | (typeof SHARED_TOPICS)[number];

/** Each function gets the names of the systems in which its topic changed. */
const NOUNS: Readonly<Record<Topic, (systems: string) => string>> = {
  backups: (systems) => `the backups of ${systems}`,
  secrets: (systems) => `the keys of ${systems}`,
  objectives: (systems) => `the RTO or RPO of ${systems}`,
  scope: (systems) => `the name, owner or host of ${systems}`,
  checks: (systems) => `the health checks of ${systems}`,
  contacts: () => 'the contacts',
  order: () => 'the recovery order',
  keys: () => 'the key shares or their custodians',
  kit: () => 'the recovery kit’s location or contents',
  fingerprint: () => 'the device key fingerprint',
};

const digest = (value: unknown): string => hash('sha256', JSON.stringify(value)).slice(0, 16);

function digestSystem(system: PlannedSystem): Record<(typeof SYSTEM_TOPICS)[number], string> {
  return {
    backups: digest(system.backups),
    secrets: digest(system.secrets),
    objectives: digest(system.objectives),
    scope: digest([system.title, system.owner, system.site]),
    checks: digest(system.checks),
    contacts: digest(system.audiences),
    order: digest(system.dependsOn),
  };
}

/** The number and date of the kit are left out, because the plan also works with a later kit. */
export function digestPlan({ systems, keys, kit, fingerprint }: PlanContent): PlanDigests {
  // These are appended, so that the digest of a kit without backups or scripts stays as in earlier releases.
  const copies = (kit?.backups ?? []).map(({ system, backup }) => `${system}/${backup}`).sort();
  const all = {
    shared: {
      keys: digest(keys),
      kit: digest(
        kit && [kit.place, kit.key, kit.secrets.map(({ file }) => file).sort(), ...new Set(copies), ...kit.scripts],
      ),
      fingerprint: digest(kit?.signers === undefined ? fingerprint : [fingerprint, ...kit.signers]),
    },
    systems: systems.map((one) => ({ system: one.id, title: one.title, digests: digestSystem(one) })),
  };
  const id = digest(all).toUpperCase();
  return { id: `${id.slice(0, 4)}-${id.slice(4, 8)}`, ...all };
}

function listChanges(printed: PlanDigests, current: PlanDigests): PlanChange[] {
  const find = ({ systems }: PlanDigests, id: string) => systems.find(({ system }) => system === id);
  const differs = (was: string | undefined, is: string | undefined): boolean => was !== undefined && was !== is;
  return [
    ...current.systems.flatMap(({ system, digests }): PlanChange[] => {
      const before = find(printed, system)?.digests;
      if (before === undefined) return [{ topic: 'added', system }];
      return SYSTEM_TOPICS.filter((topic) => differs(before[topic], digests[topic])).map((topic) => ({
        topic,
        system,
      }));
    }),
    ...printed.systems.flatMap(({ system }): PlanChange[] =>
      find(current, system) === undefined ? [{ topic: 'removed', system }] : [],
    ),
    ...SHARED_TOPICS.filter((topic) => differs(printed.shared[topic], current.shared[topic])).map((topic) => ({
      topic,
      system: null,
    })),
  ];
}

function describeChanges(changes: readonly PlanChange[], titles: ReadonlyMap<string | null, string>): string[] {
  const namesOf = (wanted: PlanChange['topic']): string[] =>
    changes.filter(({ topic }) => topic === wanted).map(({ system }) => titles.get(system) ?? '');
  const membership = (['added', 'removed'] as const).flatMap((topic) => {
    const names = namesOf(topic);
    return names.length === 0 ? [] : `${joinWithAnd(names)} ${names.length === 1 ? 'was' : 'were'} ${topic}.`;
  });
  const nouns = [...SYSTEM_TOPICS, ...SHARED_TOPICS].flatMap((topic) => {
    const names = namesOf(topic);
    return names.length === 0 ? [] : NOUNS[topic](joinWithAnd(names));
  });
  return [
    ...membership,
    ...(nouns.length === 0 ? [] : [`${capitalize(joinWithAnd(nouns))} changed.`]),
    ...(namesOf('age').length === 0 ? [] : ['It is more than a year old.']),
  ];
}

export function comparePlans(printed: PrintedPlan, current: PlanDigests, now: number): PlanStatus {
  const isOld = now - Date.parse(printed.at) > VALID_DAYS * DAY_MS;
  const changes: PlanChange[] = [
    ...listChanges(printed, current),
    ...(isOld ? [{ topic: 'age', system: null } as const] : []),
  ];
  const titles = new Map([...printed.systems, ...current.systems].map(({ system, title }) => [system, title]));
  const subject = `The recovery plan of ${printed.at.slice(0, 10)} (plan ID ${printed.id})`;
  const common = { printed_at: printed.at, id: printed.id, changes };
  if (changes.length === 0) return { ...common, state: 'current', summary: `${subject} is current.` };
  const summary = [`${subject} is out of date.`, ...describeChanges(changes, titles)].join(' ');
  return { ...common, state: 'outdated', summary };
}
