/** Separates what a container uses of its server system from the server's own data. In doubt, it is used. No side effects. */
import type { Finding } from '../../../contract/findings.ts';
import type { Need } from '../../../contract/links.ts';
import type { CheckResult } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { DatabaseServer, DataItem, Deployment } from '../../../contract/snapshot.ts';
import { isRebuild } from '../../../contract/step.ts';
import { prerequisiteOf } from '../../../contract/prerequisites.ts';
import { restoresOf } from '../../runbooks/system-file/snapshot-checks.ts';
import { isRestored } from '../../runbooks/system-file/rebuild/restored-items.ts';
import type { VerdictFacts } from './verdict-facts.ts';
import type { RequiredChecks } from './system-checks.ts';
import type { Acceptances } from '../../findings/acceptances.ts';
import { isOn } from '../../runbooks/system-file/rebuild/data-of-target.ts';

export interface ServerShare {
  usesData: boolean;
  /** The ids of the checks of the backups that restore nothing that the client uses. */
  unusedBackups: readonly string[];
  /** Those of the server's findings that do not concern the client. */
  unrelated: readonly Finding[];
  isUnrelated: (finding: Finding) => boolean;
}

interface Server {
  deployment: Deployment | null;
  runbooks: readonly Runbook[];
  findings: readonly Finding[];
}

const OWN_GAP = /^(?:(?:files|snap|machine|mount):|disk-usage$)/u;
/** An attack concerns the whole host, and a blocked runbook starts no service. */
const OF_WHOLE_SERVER: readonly Finding['code'][] = ['ransomware', 'suspect-backup', 'required-check'];

function isAt({ id, port }: DatabaseServer, { at }: Need): boolean {
  if ('unit' in at) return at.unit === id;
  return 'host' in at && (at.port === null || at.port === port);
}

function listUsed(need: Need, { data, database_servers: all }: Deployment): DataItem[] {
  const { kind, databases: names } = need;
  if (kind === 'proxy') return [];
  const servers = all.filter((server) => isAt(server, need));
  const databases = data.filter((item) => servers.some(({ id }) => isOn(item, id)));
  // The data of an unknown engine is in one of the folders.
  if (databases.length === 0) return data;
  const isKnown = names.length > 0 && names.every((name) => databases.some((item) => item.name === name));
  return [
    ...databases.filter(({ name, is_whole_server }) => !isKnown || is_whole_server === true || names.includes(name)),
    ...data.filter(({ files_of }) => servers.some(({ id }) => id === files_of)),
  ];
}

function listUnusedBackups(runbooks: readonly Runbook[], deployment: Deployment, used: readonly DataItem[]): string[] {
  const restores = runbooks
    .filter(isRebuild)
    .flatMap(({ steps, system }) => (system === undefined ? [] : restoresOf(steps, system.definition)));
  const needed = restores.filter(({ into }) => used.some((item) => isRestored(deployment, [into], item)));
  return restores.map(({ check }) => check).filter((check) => !needed.some((one) => one.check === check));
}

/** A rebuild's difference in files only names its folder in the title. */
function listItems({ code, items, subject }: Finding, { data }: Deployment): string[] {
  if (items !== undefined || code !== 'rebuild-differs') return items ?? [];
  return data.flatMap(({ id, kind, name }) => (kind === 'folder' && `${subject}/`.includes(` ${name}/`) ? id : []));
}

/** Returns null if everything counts. A service other than a proxy or a database may read any folder. */
export function findServerShare(
  needs: readonly Need[],
  { deployment, runbooks, findings }: Server,
): ServerShare | null {
  if (deployment === null || needs.length === 0) return null;
  if (needs.some(({ kind }) => kind !== 'proxy' && kind !== 'database')) return null;
  if (findings.some(({ code }) => OF_WHOLE_SERVER.includes(code))) return null;
  const usesData = needs.some(({ kind }) => kind === 'database');
  const used = needs.flatMap((need) => listUsed(need, deployment));
  const unused = deployment.data.flatMap((item) => (used.includes(item) ? [] : item.id));
  const isUnrelated = (finding: Finding): boolean => {
    if (finding.code === 'outside-store' || (!usesData && finding.prerequisite === 'backups')) return true;
    const items = listItems(finding, deployment);
    return items.length > 0 && items.every((id) => unused.includes(id) || OWN_GAP.test(id));
  };
  const unusedBackups = listUnusedBackups(runbooks, deployment, used);
  return { usesData, unusedBackups, unrelated: findings.filter(isUnrelated), isUnrelated };
}

/** The checks of the prerequisites have their own findings, of which only some count. */
function judgeOtherChecks(checks: readonly CheckResult[]): RequiredChecks {
  const open = checks
    .filter((check) => check.severity === 'blocker' && prerequisiteOf(check) === undefined)
    .find(({ outcome, expired }) => outcome === 'unknown' || expired);
  if (open === undefined) return { state: 'ok', summary: '' };
  return { state: 'not-checked', summary: `The check “${open.title}” needs to run.` };
}

export const usesBackup = (share: ServerShare | undefined, check: string): boolean =>
  share?.unusedBackups.includes(check) !== true;

/** For the client, a rehearsal has passed if it only differed in the server's own data. */
export function acceptancesFor(share: ServerShare | undefined, own: Acceptances): Acceptances {
  const waived = share?.unrelated.map(({ id }) => [id, { by: '', at: '', reason: '' }] as const) ?? [];
  return new Map([...waived, ...own]);
}

/** A failure hides what is untested, so the server is judged again instead of filtering its findings. */
export function limitToShare(share: ServerShare | undefined, facts: VerdictFacts): VerdictFacts {
  if (share === undefined) return facts;
  return {
    ...facts,
    checks: facts.checks.filter(({ id }) => usesBackup(share, id)),
    required: judgeOtherChecks(facts.checks),
    notNeeded: { ...facts.notNeeded, ...(!share.usesData && { backups: 'A proxy needs no data.' }) },
    isUnrelated: share.isUnrelated,
  };
}
