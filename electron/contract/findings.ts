/** Everything that Blackstart knows against a recovery is a finding. Verdicts, screens and documents are views of that one list. */
import { z } from 'zod';
import { Fix, Prerequisite, VERDICT_LABELS } from './prerequisites.ts';
import { joinWithAnd, systemName, pluralize } from './wording.ts';

export const MAX_REASON_LENGTH = 500;

/** Worst first. A system's verdict is the level of its worst open finding. A note changes no verdict, and is never an alert. */
export const FindingLevel = z.enum(['not-ready', 'at-risk', 'not-checked', 'data-only', 'not-rehearsed', 'note']);
export type FindingLevel = z.infer<typeof FindingLevel>;

const LEVEL_LABELS: Readonly<Record<FindingLevel, string>> = { ...VERDICT_LABELS, note: 'Note' };

/** What is wrong with one backup. Another restore point may be sound. */
const OF_BACKUP = [
  'ransomware',
  'suspect-backup',
  'backup-test',
  'backup-changed',
  'backup-differs',
  'corrupt-files',
] as const;

/** What a rebuilt system lacks or depends on, whichever restore point it has. */
const OF_REBUILD = [
  'prerequisite',
  'unmet-need',
  'rebuild-differs',
  'not-restored',
  'not-started',
  'health-check',
  'never-measured',
  'database-newer',
  'outside-store',
  'outside-address',
  'not-protected',
  'unrestored-files',
  'excluded',
  'copied-in-use',
] as const;

export const SINGLE_POINT_CODES = [
  'backups-on-production-host',
  'key-on-laptop',
  'backups-on-laptop',
  'backups-in-one-place',
] as const;

/** What could keep the next recovery from starting, or has not been tested. A rebuilt system does not have it. */
const OF_READINESS = [
  'backup-missing',
  'backups-paused',
  'production-shrank',
  'required-check',
  'draft-fault',
  'not-checked',
  'not-rehearsed',
  'rehearsal-failed',
  'check-fails-on-production',
  'uncovered-service',
  'dependency',
  'loop',
  'escrowed-key',
  'kit-locked',
  'laptop-disk',
  'exceeds-rto',
  'standby',
  'wrong-clock',
  'stopped',
  'refresh-failed',
  'inventory-incomplete',
  'server-not-stored',
  ...SINGLE_POINT_CODES,
] as const;

export const FindingCode = z.enum([...OF_BACKUP, ...OF_REBUILD, ...OF_READINESS]);
export type FindingCode = z.infer<typeof FindingCode>;

export const FindingView = z.enum([
  'proposal',
  'status',
  'nightly',
  'restore-points',
  'cutover',
  'return-to-normal',
  'plan',
  'report',
  'audit-pack',
]);
export type FindingView = z.infer<typeof FindingView>;

const OF_RECOVERY = [...OF_BACKUP, ...OF_REBUILD];

/** No view filters the list in any other way. */
const VIEWS: Readonly<Record<FindingView, { codes: readonly FindingCode[]; hasSettled: boolean }>> = {
  proposal: { codes: FindingCode.options, hasSettled: true },
  status: { codes: FindingCode.options, hasSettled: true },
  nightly: { codes: FindingCode.options, hasSettled: false },
  'restore-points': { codes: OF_BACKUP, hasSettled: false },
  cutover: { codes: OF_RECOVERY, hasSettled: true },
  'return-to-normal': { codes: OF_RECOVERY, hasSettled: false },
  plan: { codes: FindingCode.options, hasSettled: true },
  report: { codes: OF_RECOVERY, hasSettled: true },
  'audit-pack': { codes: FindingCode.options, hasSettled: true },
};

const ShortText = z.string().max(MAX_REASON_LENGTH);

export const Acceptance = z.object({ by: ShortText, at: z.iso.datetime(), reason: ShortText });
export type Acceptance = z.infer<typeof Acceptance>;

export const Finding = z.object({
  /** Stays the same from night to night. An acceptance holds for as long as it does. */
  id: z.string(),
  code: FindingCode,
  level: FindingLevel,
  /** What it is about, such as "Folder uploads" or a host name. */
  subject: z.string(),
  /** Empty if it concerns a server or a recovery key, but no system. */
  systems: z.array(z.string()),
  server: z.string().optional(),
  /** The prerequisite whose state it decides. */
  prerequisite: Prerequisite.optional(),
  /** The ids of the data items or gaps that it is limited to, if that is known. */
  items: z.array(z.string()).optional(),
  /** What a recovery would lose or depend on, in full sentences that name no command. */
  text: z.string(),
  /** Replaces the text in messages that leave this laptop, if the text can quote data. */
  brief: z.string().optional(),
  /** How that is known, unless the text says it. It stays on this laptop. */
  evidence: z.string().optional(),
  since: z.string().nullable(),
  action: Fix.nullable(),
  /** Other systems that have a finding with this id have it for the same cause. */
  is_shared: z.literal(true).optional(),
  /** The id of another system's finding from which this one follows. */
  cause: z.string().optional(),
  /** A person can accept a known loss or risk, but not a failed or missing test. */
  can_accept: z.literal(true).optional(),
  accepted: Acceptance.optional(),
});
export type Finding = z.infer<typeof Finding>;

export const FindingDecision = z.object({
  /** One of the systems of the findings, or their server. See `ownerOf`. */
  owner: z.string(),
  ids: z.array(z.string()).min(1),
  /** Null withdraws the acceptance. */
  reason: z.string().nullable(),
  by: z.string().trim().min(1).max(200),
});
export type FindingDecision = z.infer<typeof FindingDecision>;

/** One statement of a check, recorded in `evidence.observations`. One that passes is a note if it has a code. */
export const Observation = z.object({
  outcome: z.enum(['pass', 'warn', 'fail', 'unknown']),
  text: z.string(),
  code: FindingCode.optional(),
  /** Identifies it while its text changes. */
  subject: z.string().optional(),
  items: Finding.shape.items,
  action: Fix.shape.action.optional(),
});
export type Observation = z.infer<typeof Observation>;

/** Notes and accepted findings are settled. */
export const isOpen = ({ level, accepted }: Finding): boolean => level !== 'note' && accepted === undefined;

/** An overview also lists the notes that recommend something. */
export const isToDo = (finding: Finding): boolean =>
  isOpen(finding) || (finding.accepted === undefined && finding.action !== null);

/** Accepting one of these makes its backup the reference for the next comparison, so it cannot be withdrawn. */
export const isChangedBackup = ({ code }: Finding): boolean => code === 'backup-changed' || code === 'ransomware';

const rankOf = ({ level, accepted }: Finding): number =>
  accepted === undefined ? FindingLevel.options.indexOf(level) : FindingLevel.options.length;

/** Keeps the order among equals. Accepted findings come last. */
export const worstFirst = (findings: readonly Finding[]): Finding[] =>
  findings.toSorted((a, b) => rankOf(a) - rankOf(b));

export const ownerOf = ({ systems, server }: Finding): string => systems[0] ?? server ?? '';

/** Unique in a merged list. */
export const keyOf = (finding: Finding): string =>
  finding.is_shared ? finding.id : `${ownerOf(finding)} ${finding.id}`;

function mergePair(worse: Finding, other: Finding): Finding {
  const systems = [...new Set([...worse.systems, ...other.systems])];
  if (other.evidence === undefined || worse.evidence?.includes(other.evidence)) return { ...worse, systems };
  return { ...worse, systems, evidence: `${worse.evidence ?? ''} ${other.evidence}`.trim() };
}

/** Lists each cause once, worst first. */
export function mergeFindings(findings: readonly Finding[]): Finding[] {
  const ids = new Set(findings.map(({ id }) => id));
  const causes = worstFirst(findings).filter(({ cause }) => cause === undefined || !ids.has(cause));
  return [...Map.groupBy(causes, keyOf).values()].map((same) => same.reduce(mergePair));
}

export function findingsFor(view: FindingView, findings: readonly Finding[]): Finding[] {
  const { codes, hasSettled } = VIEWS[view];
  return mergeFindings(findings.filter((finding) => codes.includes(finding.code) && (hasSettled || isOpen(finding))));
}

const MAX_NAMED_SYSTEMS = 4;

/** Returns a phrase such as "Shop and Wiki", "6 systems" or the server's name. */
export function nameOwners({ systems, server, subject }: Finding): string {
  if (systems.length === 0) return server ?? subject;
  return systems.length > MAX_NAMED_SYSTEMS ? `${systems.length} systems` : joinWithAnd(systems.map(systemName));
}

const MAX_NAMED_SUBJECTS = 3;

export function nameSubjects(findings: readonly Finding[]): string {
  const subjects = [...new Set(findings.map(({ subject }) => subject))];
  const rest = subjects.splice(MAX_NAMED_SUBJECTS).length;
  return joinWithAnd(rest === 0 ? subjects : [...subjects, `${rest} more`]);
}

/** Returns a phrase such as "2 open findings (Folder uploads and Table orders)". */
export const countFindings = (open: readonly Finding[]): string =>
  `${pluralize(open.length, 'open finding', 'open findings')} (${nameSubjects(open)})`;

export const labelOf = ({ level, accepted }: Finding): string =>
  accepted === undefined ? LEVEL_LABELS[level] : 'Accepted';

/** Returns the text with its evidence and its acceptance. */
export function describeFinding({ text, evidence, accepted }: Finding): string {
  const decision = accepted === undefined ? undefined : `Accepted by ${accepted.by}: “${accepted.reason}”`;
  return [text, evidence, decision].filter((part) => part !== undefined).join(' ');
}
