/** Writes the health checks of a saved system, together with their secrets and the steps that run them. */
import { parseDocument } from 'yaml';
import { HEALTH_CHECK, type HealthCheck } from '../../../contract/application.ts';
import {
  isDirectCheck,
  type ListedCheck,
  listHealthChecks,
  mainCheckOf,
  toWorks,
  withMainCheck,
} from '../../../contract/health-checks.ts';
import { checkSettingsOf, type CheckSettings } from '../../../contract/check-settings.ts';
import type { SystemFile } from '../../../contract/system.ts';
import type { RunbookFileEditor } from '../../data-folder/open/edit-own-files.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { withEntries, withList, withMap, withTopField } from '../../runbooks/authoring/extend-text.ts';
import { escapeTemplate } from '../../base/shell/template.ts';
import { parseOutline } from '../../runbooks/format/outline.ts';
import { authOf } from '../../runbooks/system-file/health-check-token.ts';
import { CONFIRM_DATA } from '../../runbooks/system-file/rebuild/listed-steps.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import type { BackupSearch, FoundBackups } from '../add-system/found-backups.ts';
import { findWeakness } from '../add-system/health-check.ts';
import { readSnapshotKey } from '../refresh/snapshot-key.ts';
import { formatItem } from '../system-plan/format-stages.ts';
import { TOKEN_SECRET, tokenSpecOf } from '../system-plan/health-check/plan-health-check.ts';
import { HEALTH_STEPS } from '../system-plan/plan-rebuild.ts';
import { editSystemFile, readEditedSystem } from '../editing/edit-system.ts';
import type { StoredSystem } from './stored-system.ts';
import type { SecretSpec } from '../../../contract/front-matter.ts';
import { SCRIPT_SECRET } from './read-script.ts';

/** Returns why the expected text of a page may not come from the data, or null. */
export async function findTextDoubt(
  folder: DataFolder,
  { scan, definition }: StoredSystem,
  check: CheckSettings,
  backups: FoundBackups,
  search: BackupSearch,
): Promise<string | null> {
  const { system, snapshot } = definition;
  const works = mainCheckOf(definition);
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
  const main = toHealthCheck(check, system, mainCheckOf(system), isInDoubt);
  const specs = { [TOKEN_SECRET]: tokenSpecOf(system.system) };
  writeChecks(files, listHealthChecks({ works: withMainCheck(system, main) }), specs);
}

const listSecrets = (checks: readonly ListedCheck[]): string[] =>
  checks.flatMap((check) =>
    'script' in check ? check.secret : isDirectCheck(check) ? (authOf(check)?.secret ?? []) : [],
  );

/** Those that Blackstart has named. A person may use any other secret elsewhere too. */
const isOwnSecret = (name: string): boolean => name === TOKEN_SECRET || name.startsWith(SCRIPT_SECRET);

/**
 * Replaces the list, and adjusts the secrets and the steps to it.
 * @param specs Those of the secrets that the system may not have yet.
 */
export function writeChecks(
  files: RunbookFileEditor,
  checks: readonly ListedCheck[],
  specs: Readonly<Record<string, SecretSpec>>,
): void {
  const system = readEditedSystem(files);
  const works = toWorks(checks);
  editSystemFile(files, (text) =>
    works === undefined ? withList(text, HEALTH_CHECK, []) : withTopField(text, HEALTH_CHECK, works),
  );
  const needed = listSecrets(checks);
  const added = Object.entries(specs).filter(([name]) => needed.includes(name) && system.secrets?.[name] === undefined);
  editSystemFile(files, (text) => withEntries(text, 'secrets', Object.fromEntries(added)));
  const unused = listSecrets(listHealthChecks(system)).filter((name) => isOwnSecret(name) && !needed.includes(name));
  const withoutUnused = (secrets: object): object =>
    Object.fromEntries(Object.entries(secrets).filter(([name]) => !unused.includes(name)));
  if (unused.length > 0) editSystemFile(files, (text) => withMap(text, 'secrets', withoutUnused));
  const hasCheck = checks.some(isDirectCheck);
  if (hasCheck === (mainCheckOf(system) !== undefined)) return;
  for (const file of files.listRunbookFiles()) files.edit(file, (text) => withHealthSteps(text, hasCheck));
}

/** What the form does not show, such as a status or a timeout, is kept as long as the kind of check stays the same. */
export function toHealthCheck(
  check: CheckSettings,
  { snapshot, values = {} }: SystemFile,
  works: HealthCheck | undefined,
  isInDoubt: boolean,
): HealthCheck | undefined {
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
