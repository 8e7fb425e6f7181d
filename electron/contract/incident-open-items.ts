/** Lists what is still open after an incident, most urgent first. */
import {
  type Attempt,
  confirmedStateOf,
  type IncidentFacts,
  type IncidentSummary,
  type IncidentSystem,
  type OpenActionItem,
} from './incident-summary.ts';
import { describeCreatedRole } from './run/created-roles.ts';
import { ROTATION_TEXTS } from './secret-rotation.ts';
import { joinWithAnd, pluralize, systemName, toSentence } from './wording.ts';

const MAX_NAMES = 5;

/** Shortens a long list to its first names and a count. */
export function nameSystems(systems: readonly string[]): string {
  const names = [...new Set(systems)].map(systemName);
  const rest = names.length - MAX_NAMES + 1;
  return joinWithAnd(rest < 2 ? names : [...names.slice(0, MAX_NAMES - 1), `${rest} other systems`]);
}

export interface SystemNote {
  system: string;
  text: string;
}

/** Says each text once, after the names of its systems. If the incident has only one system, its name is left out. */
export function mergeNotes(
  notes: readonly SystemNote[],
  systems: readonly IncidentSystem[],
  name = nameSystems,
): string[] {
  return [...Map.groupBy(notes, ({ text }) => text)].map(([text, same]) =>
    systems.length === 1 ? text : `${name(same.map(({ system }) => system))}: ${text}`,
  );
}

/** After an attack, or any sign of tampering, a newer backup is never worth a try. */
export const areNewerBackupsSuspect = ({ incident }: IncidentSummary, { copies }: IncidentSystem): boolean =>
  incident?.is_attack === true || copies.some(({ newer_suspect = 0 }) => newer_suspect > 0);

export const hasSuspectBackup = ({ copies }: IncidentSystem): boolean =>
  copies.some(({ suspect }) => suspect !== undefined);

const nameAll = (systems: readonly string[]): string => joinWithAnd([...new Set(systems)].map(systemName));

/** @param isComplete Names every system, however many there are. */
export function listOpenItems(outage: IncidentSummary, isComplete = false): string[] {
  const { systems, attempts, closing, incident, roles_to_mend = [] } = outage;
  const name = isComplete ? nameAll : nameSystems;
  const merge = (notes: readonly SystemNote[]): string[] => mergeNotes(notes, systems, name);
  const about = (test: (system: IncidentSystem) => boolean, say: (names: string) => string): string[] => {
    const found = systems.filter(test).map(({ system }) => system);
    return found.length === 0 ? [] : [say(name(found))];
  };
  const lastOfEach = systems.flatMap(({ system }) => attempts.findLast((one) => one.system === system) ?? []);
  const isTrusted = (system: IncidentSystem): boolean => !areNewerBackupsSuspect(outage, system);
  return [
    ...describeFailedReboots(outage),
    ...about(
      ({ state }) => state === 'down' || state === 'partly',
      (names) => `Finish the recovery of ${names}.`,
    ),
    ...about(
      (system) => confirmedStateOf(system) === 'restored',
      (names) => `Confirm the recovery of ${names} with a health check.`,
    ),
    ...about(
      ({ assessment }) => assessment?.health.state === 'incomplete',
      (names) => `Verify the restored data of ${names}.`,
    ),
    ...about(
      (system) => system.has_late_copy === true || hasSuspectBackup(system),
      (names) => `Check that the restored data of ${names} does not contain the damage.`,
    ),
    ...about(
      ({ site }) => incident?.is_attack === true && site !== undefined && site.old === site.new,
      (names) => `Check that the attacker has no access to ${names}: the recovery reused the old server.`,
    ),
    ...(incident === undefined ? [] : describeOpenRotation(incident, name)),
    ...merge(lastOfEach.flatMap((attempt) => listLeftByAttempt(attempt, incident?.normal !== undefined))),
    ...describeReturnToNormal(incident?.normal ?? [], isComplete),
    ...about(
      (system) => isTrusted(system) && system.copies.some(({ newer_failed }) => newer_failed > 0),
      (names) => `Investigate why a newer backup of ${names} failed its restore test.`,
    ),
    ...about(
      (system) =>
        isTrusted(system) &&
        system.copies.some((copy) => copy.newer > 0 && copy.newer_failed + copy.newer_proven === 0),
      (names) =>
        `Test the newer backup of ${names}. It may contain the lost data or reveal a problem with the backups.`,
    ),
    ...(closing?.open ?? []).filter(({ title }) => !isRaisedAtClosing(outage, title)).map(describeWork),
    ...listActionItems(outage, merge),
    ...roles_to_mend.flatMap(({ system, ...role }) =>
      system === undefined ? describeCreatedRole(role) : merge([{ system, text: describeCreatedRole(role) }]),
    ),
    ...(closing?.unkept ?? []).map(
      (words) => `This correction has not been saved to the runbook yet. ${toSentence(words)}`,
    ),
  ];
}

function describeOpenRotation({ action_items, rotation }: IncidentFacts, name: typeof nameSystems): string[] {
  if (!action_items.some(({ is_rotation }) => is_rotation)) return [];
  const { secrets, incomplete } = rotation;
  const withMasterKey = secrets.filter(({ kind }) => kind === 'master-key').flatMap(({ systems }) => systems);
  const owners = name([...secrets.flatMap(({ systems }) => systems), ...incomplete]);
  return [
    [
      `Rotate the secrets and certificates of ${owners}.`,
      ROTATION_TEXTS.intro,
      secrets.length > 0 && `The annex lists ${secrets.length} by name.`,
      withMasterKey.length > 0 && `Rotating the master key of ${name(withMasterKey)} means re-encrypting its data.`,
      incomplete.length > 0 && `The list is incomplete for ${name(incomplete)} (no snapshot).`,
    ]
      .filter((sentence) => sentence !== false)
      .join(' '),
  ];
}

/** The server may be down, although its recovery succeeded. */
export function describeFailedReboots({ incident }: IncidentSummary): string[] {
  const failed = incident?.normal?.filter(({ kind, is_done }) => kind === 'reboot' && !is_done) ?? [];
  return failed.map(({ title, detail }) => `“${title}” has not passed. ${detail}`);
}

/** The rotation and reboots have their own entries. Page one counts the jobs, because a server can have dozens. */
function describeReturnToNormal(items: NonNullable<IncidentFacts['normal']>, isComplete: boolean): string[] {
  const open = items.filter(({ kind, is_done }) => !is_done && kind !== 'rotation' && kind !== 'reboot');
  if (isComplete) return open.map(({ title, detail }) => `${title}. ${detail}`);
  return [...Map.groupBy(open, ({ kind }) => kind)].flatMap(([kind, same]) =>
    kind === 'job' && same.length > 1 ? `Release ${same.length} paused jobs.` : same.map(({ title }) => `${title}.`),
  );
}

function listLeftByAttempt(
  { system, open_warnings = [], troubles, untested_steps = 0, dns = [] }: Attempt,
  hasList: boolean,
): SystemNote[] {
  return [
    ...open_warnings,
    ...troubles
      .filter(({ end }) => end === 'left' || end === 'failed')
      .map((step) => `Step ${step.number}, “${step.title}”, was not completed.`),
    ...(untested_steps === 0 ? [] : [`The rehearsal did not verify ${pluralize(untested_steps, 'step', 'steps')}.`]),
    ...(hasList || dns.length === 0 ? [] : ['Check that the DNS records in the annex have been changed.']),
  ].map((text) => ({ system, text }));
}

/** Closing an incident turns the remaining work into action items. From then on, their status decides. */
const isRaisedAtClosing = ({ incident, closing }: IncidentSummary, title: string): boolean =>
  incident?.closed != null && closing?.open.some((work) => work.title === title) === true;

function describeWork({ title, owner, due }: Pick<OpenActionItem, 'title' | 'owner' | 'due'>): string {
  const who = [owner ?? '', due === null ? '' : `due ${due}`].filter((part) => part !== '').join(', ');
  return who === '' ? toSentence(title) : `${title} (${who})`;
}

/** The work that was entered at the closing is about the whole incident, although it is stored with one run. */
function listActionItems(outage: IncidentSummary, merge: (notes: readonly SystemNote[]) => string[]): string[] {
  const items = outage.incident?.action_items.filter(({ is_rotation }) => !is_rotation);
  if (items === undefined)
    return merge(
      outage.attempts.flatMap(({ system, action_items = [] }) =>
        action_items.map((title) => ({ system, text: toSentence(title) })),
      ),
    );
  const isGeneral = ({ title }: OpenActionItem): boolean => isRaisedAtClosing(outage, title);
  return [
    ...items.filter(isGeneral).map(describeWork),
    ...merge(
      items.filter((item) => !isGeneral(item)).map((item) => ({ system: item.system, text: describeWork(item) })),
    ),
  ];
}
