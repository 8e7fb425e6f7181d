/** Adds, changes or removes the health check of a saved system, together with the steps that run it. */
import { parseDocument } from 'yaml';
import { HEALTH_CHECK, type HealthCheck } from '../../../contract/application.ts';
import type { CheckSettings } from '../../../contract/check-settings.ts';
import type { SystemFile } from '../../../contract/system.ts';
import type { RunbookFileEditor } from '../../data-folder/open/edit-own-files.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { withEntries, withMap } from '../../runbooks/authoring/extend-text.ts';
import { escapeTemplate } from '../../runbooks/authoring/runbook-text.ts';
import { parseOutline } from '../../runbooks/format/outline.ts';
import { authOf } from '../../runbooks/system-file/health-check-token.ts';
import { CONFIRM_DATA } from '../../runbooks/system-file/rebuild/listed-steps.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import type { BackupSearch, FoundBackups } from '../add-system/found-backups.ts';
import { findWeakness } from '../add-system/health-check.ts';
import { readSnapshotKey } from '../refresh/snapshot-key.ts';
import { formatItem } from '../system-plan/format-stages.ts';
import { checkSettingsOf, TOKEN_SECRET, tokenSpecOf } from '../system-plan/health-check/plan-health-check.ts';
import { HEALTH_STEPS } from '../system-plan/plan-rebuild.ts';
import { editSystemFile, readEditedSystem } from '../editing/edit-system.ts';
import type { StoredSystem } from './stored-system.ts';

/** Returns why the expected text of a page may not come from the data, or null. */
export async function findTextDoubt(
  folder: DataFolder,
  { scan, definition: { system, snapshot, works } }: StoredSystem,
  check: CheckSettings,
  backups: FoundBackups,
  search: BackupSearch,
): Promise<string | null> {
  if (check.check !== 'page' || check.text === '' || snapshot === undefined) return null;
  const page = works !== undefined && 'http' in works ? works : undefined;
  if (page?.http === check.url && page.contains === check.text && page.unverified !== true) return null;
  search.onPrompt?.();
  const key = scan && (await readSnapshotKey(folder));
  if (scan === null || key === null)
    return `The text "${check.text}" was not verified, because the snapshot is locked or missing.`;
  const opened = await new SnapshotStore(folder.dataDir).open(scan.snapshot, key).finally(() => key.fill(0));
  const reading = { ...scan.reading, ...opened };
  return findWeakness(check, '', { scan: { ...scan, reading }, row: system, offers: [], backups }, search);
}

export function setHealthCheck(files: RunbookFileEditor, check: CheckSettings, isInDoubt: boolean): void {
  const system = readEditedSystem(files);
  const works = toHealthCheck(check, system, isInDoubt);
  editSystemFile(files, (text) => withMap(text, HEALTH_CHECK, () => ({ ...works })));
  if (authOf(works)?.secret === TOKEN_SECRET && system.secrets?.[TOKEN_SECRET] === undefined)
    editSystemFile(files, (text) => withEntries(text, 'secrets', { [TOKEN_SECRET]: tokenSpecOf(system.system) }));
  if (authOf(works) === undefined && authOf(system.works)?.secret === TOKEN_SECRET)
    editSystemFile(files, (text) => withMap(text, 'secrets', ({ [TOKEN_SECRET]: _, ...others }) => others));
  if ((works === undefined) === (system.works === undefined)) return;
  for (const file of files.listRunbookFiles()) files.edit(file, (text) => withHealthSteps(text, works !== undefined));
}

/** What the form does not show, such as a status or a timeout, is kept as long as the kind of check stays the same. */
function toHealthCheck(check: CheckSettings, system: SystemFile, isInDoubt: boolean): HealthCheck | undefined {
  const { works, snapshot, values = {} } = system;
  const before = works && checkSettingsOf(works);
  const own = before?.check === check.check ? works : undefined;
  // The form shows templates, so parameters and escaped braces stay as they are. Other braces are literal.
  const written = (text: string): string =>
    text.replace(/\{\{(?:\{\{|([\w.-]+)\}\})?/gu, (found, name: string | undefined) =>
      Object.hasOwn(values, name ?? '') || (found !== '{{' && JSON.stringify({ ...works }).includes(found))
        ? found
        : escapeTemplate(found),
    );
  const contains = written(check.text) || undefined;
  const typed = contains === undefined ? undefined : { contains };
  const expect = own !== undefined && 'expect' in own && before?.text === check.text ? own.expect : typed;
  switch (check.check) {
    case 'none':
      return undefined;
    case 'page':
      return {
        ...own,
        http: written(check.url),
        contains,
        unverified: isInDoubt || undefined,
        auth: toAuth(check, own),
      };
    case 'query':
      return { ...own, sql: written(check.query), on: check.query_database, expect: expect ?? { min: 1 } };
    case 'command': {
      const isSame = own !== undefined && 'run' in own && before?.command === check.command;
      return { ...(own ?? { on: snapshot?.on }), run: isSame ? own.run : ['sh', '-c', written(check.command)], expect };
    }
  }
}

function toAuth({ auth }: CheckSettings, own: HealthCheck | undefined) {
  return auth === null ? undefined : { ...auth, secret: authOf(own)?.secret ?? TOKEN_SECRET };
}

/** Without a health check, a person confirms that the data is back. */
function withHealthSteps(runbook: string, hasCheck: boolean): string {
  const { lines, sections } = parseOutline(runbook);
  const edited = [...lines];
  for (const { info, text, line, endLine } of sections.flatMap(({ fences }) => fences).toReversed()) {
    if (info !== 'yaml rebuild' && info !== 'yaml step') continue;
    const block = info === 'yaml step' ? swapStep(text, hasCheck) : swapListed(text, hasCheck);
    if (block !== text) edited.splice(line, endLine - line - 1, block.trimEnd());
  }
  const { from, to } = stepsOf(hasCheck);
  const swapped = edited.join('\n');
  return swapped === lines.join('\n') ? runbook : swapped.replace(`### ${from.title}\n`, `### ${to.title}\n`);
}

function stepsOf(hasCheck: boolean) {
  const { automated, manual } = HEALTH_STEPS;
  return hasCheck ? { from: manual, to: automated } : { from: automated, to: manual };
}

function swapListed(list: string, hasCheck: boolean): string {
  const from = hasCheck ? 'confirm-data' : 'health-check';
  const to = hasCheck ? 'health-check' : 'confirm-data';
  return list
    .replace(new RegExp(`^- ${from}(?: # you log in .*)?$`, 'mu'), formatItem(to))
    .replace(new RegExp(`(?<=^- |\\bdo: )${from}(?![\\w-])`, 'mu'), to);
}

function swapStep(block: string, hasCheck: boolean): string {
  const step = parseDocument(block);
  if (hasCheck ? step.get('confirm') !== CONFIRM_DATA : step.get('check') !== HEALTH_CHECK) return block;
  const { from, to } = stepsOf(hasCheck);
  for (const field of Object.keys(from.fields)) if (field !== 'kind') step.delete(field);
  for (const [field, value] of Object.entries(to.fields)) step.set(field, step.createNode(value, { flow: true }));
  return step.toString({ lineWidth: 0, flowCollectionPadding: false });
}
