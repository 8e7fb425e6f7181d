/** Proposes the health check of a system that is being added, and verifies a page that a person has entered. */
import { isIP } from 'node:net';
import { checkSettingsOf, CheckKind, type CheckSettings, NO_CHECK } from '../../../contract/check-settings.ts';
import { mainCheckOf } from '../../../contract/health-checks.ts';
import { ADDRESSING } from '../../../contract/databases.ts';
import { expectsContent, isEchoed } from '../../runbooks/system-file/health-check.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { type LiveSite, type ReadPage, withLiveSite } from '../../snapshots/sources/live-site.ts';
import { listSqlDatabases } from '../system-plan/health-check/plan-health-check.ts';
import { isInSample, proposeHealthCheck, readErrorPage } from '../system-plan/health-check/propose-health-check.ts';
import { configText, proposeOrigins } from '../../snapshots/sources/site/site-address.ts';
import { isInside, type OfferedBackup } from '../system-plan/offer-backups.ts';
import type { BackupSearch, FoundBackups } from './found-backups.ts';
import { report } from './report-progress.ts';
import type { Scan } from './scan-production.ts';
import { proposeTemplateCheck } from './propose-template.ts';
import { listBaselineGaps } from '../../platforms/measure-system.ts';
import { EngineError } from '../../../contract/errors.ts';
import { MIN_SECRET_BYTES } from '../../base/secrets/mask-forms.ts';
import { escapeTemplate } from '../../base/shell/template.ts';
import { offerWithImports } from '../system-plan/offer-imports.ts';
import { listSettledRestores } from '../system-plan/plan-added.ts';

export interface ProposedCheck {
  settings: CheckSettings;
  note: string;
}

export interface CheckEvidence {
  scan: Scan;
  /** The key of the system in `backups`. */
  row: string;
  /** The proposed exclusions, if they differ from those of the scan. */
  exclude?: Record<string, string>;
  site: LiveSite;
  offers: readonly OfferedBackup[];
  backups: FoundBackups;
}

export interface Doubt {
  text: string;
  /** False if the check is merely weak, and the comparison makes up for that. */
  needsConsent: boolean;
}

const SHORTEST_TYPED_TEXT = 4;
const COMPARED = 'Every rehearsal is compared with production, so a health check is optional.';
const NOT_COMPARED =
  'This system is not compared with production. To become Ready, it needs a health check that finds stored data.';

function isMeasured({ scan: { measured, reading, source }, exclude }: CheckEvidence): boolean {
  const settings = { ...source.settings, exclude: exclude ?? source.settings.exclude };
  return measured !== null && listBaselineGaps(measured.measurement, reading.deployment, settings).length === 0;
}

/** A rehearsal needs a complete baseline, or a health check that finds stored data, to make a system Ready. */
export function canBecomeReady({ check, text }: CheckSettings, evidence: CheckEvidence): boolean {
  const definition = evidence.scan.existing?.definition;
  const findsData = check === 'query' || (check !== 'none' && text !== '');
  return isMeasured(evidence) || findsData || (definition !== undefined && expectsContent(definition));
}

export function listCheckKinds({ existing, reading: { deployment } }: Scan): CheckKind[] {
  const isPossible: Record<CheckKind, boolean> = {
    // The runbooks have steps that run an existing check.
    none: mainCheckOf(existing?.definition) === undefined,
    page: true,
    query: listSqlDatabases(deployment).length > 0,
    command: modelOf(deployment).site !== 'cluster',
  };
  return CheckKind.options.filter((kind) => isPossible[kind]);
}

/** A row that is on a page today may be deleted tomorrow, so a page is only proposed where Ready depends on one. */
export async function proposeCheck(evidence: CheckEvidence, search: BackupSearch): Promise<ProposedCheck> {
  const { scan } = evidence;
  const ofExample = proposeTemplateCheck(scan.example, scan.reading);
  if (ofExample !== null) return { settings: ofExample, note: 'The template has this health check.' };
  const definition = scan.existing?.definition;
  const main = mainCheckOf(definition);
  const own = main && {
    settings: checkSettingsOf(main),
    note: 'The system already has this health check.',
  };
  if (isMeasured(evidence)) return own ?? { settings: { ...NO_CHECK, url: siteUrlOf(scan) }, note: COMPARED };
  if (definition !== undefined && own !== undefined && (own.settings.text !== '' || expectsContent(definition)))
    return own;
  const { url, text, note } = await findPage(evidence, search);
  if (text !== '') return { settings: { ...NO_CHECK, check: 'page', url, text }, note };
  return { settings: own?.settings ?? { ...NO_CHECK, url }, note: `${note} ${NOT_COMPARED}` };
}

/** A proxy has neither a certificate nor a site for its IP address. */
function siteUrlOf({ reading }: Scan): string {
  const urls = proposeOrigins(reading).map((origin) => new URL(origin));
  return (
    urls.find(({ protocol, hostname }) => protocol === 'http:' || isIP(hostname.replace(/[[\]]/gu, '')) === 0)?.href ??
    ''
  );
}

/** Looks for a page that shows data of the backups. */
export function findPage({ scan: { reading }, site, offers }: CheckEvidence, search: BackupSearch) {
  const known = { origins: proposeOrigins(reading), config: configText(reading), ...textsOf(offers) };
  report(search, 'health', 'Looking for a health check');
  const propose = (readPage: ReadPage | null) => proposeHealthCheck({ ...known, readPage });
  return offers.length === 0 ? propose(null) : withLiveSite(site, search.signal, propose);
}

/** A token, a query or a command is never sent to production, so only the rehearsal tests those. */
export async function findDoubt(
  settings: CheckSettings,
  evidence: CheckEvidence,
  search: BackupSearch,
): Promise<Doubt | null> {
  const { check, url, text, auth } = settings;
  if (check !== 'page') return null;
  if (!URL.canParse(url)) return { text: `The address ${url} is not a valid URL.`, needsConsent: true };
  report(search, 'health', 'Verifying the health check');
  const live =
    auth === null ? await withLiveSite(evidence.site, search.signal, (readPage) => readLive(settings, readPage)) : {};
  if (live.failure !== undefined)
    return { text: `${live.failure} A rehearsal would fail this health check.`, needsConsent: true };
  // The template's text is computed from the data, so no backup contains it.
  const ofExample = proposeTemplateCheck(evidence.scan.example, evidence.scan.reading);
  if (ofExample?.url === url && ofExample.text === text) return null;
  const weakness = text === '' ? null : await findWeakness(settings, live.errorPage ?? '', evidence, search);
  if (weakness === null) return null;
  return {
    text: `${weakness} With this health check, the system cannot become Ready.`,
    needsConsent: !isMeasured(evidence),
  };
}

async function readLive(
  { url, text }: CheckSettings,
  readPage: ReadPage | null,
): Promise<{ failure?: string; errorPage?: string }> {
  const page = (await readPage?.(url)) ?? null;
  if (readPage === null || page === null) return {};
  if (page.url !== new URL(url).href) return { failure: `The page ${url} redirects. Use ${page.url} instead.` };
  if (page.status !== 200) return { failure: `The live page ${url} returns status ${page.status}.` };
  if (!page.body.includes(text)) return { failure: `The live page ${url} does not contain "${text}".` };
  return { errorPage: await readErrorPage(readPage, url) };
}

/** Returns why an empty installation may show the text too. */
export async function findWeakness(
  { url, text }: CheckSettings,
  errorPage: string,
  evidence: Omit<CheckEvidence, 'site'>,
  search: BackupSearch,
): Promise<string | null> {
  if (text.length < SHORTEST_TYPED_TEXT) return `The text "${text}" is too short to identify restored data.`;
  if (isEchoed(text, url)) return `The text "${text}" is part of the URL, so the page may show it without any data.`;
  const { scan, backups } = evidence;
  const offers = [...evidence.offers, ...(await findRestored(evidence, search))];
  const { texts, pages } = textsOf(offers);
  if (pages.some((page) => URL.parse(page.path, url)?.href === url && page.text.includes(text))) return null;
  if (configText(scan.reading).includes(text))
    return `The text "${text}" is also in the config, so the page may show it without any data.`;
  if (errorPage.includes(text))
    return `The text "${text}" is also on the site's error page, so it may appear without any data.`;
  const isSampled = isInSample(text, [...texts, ...pages.map((page) => page.text)]);
  if (isSampled || (await backups.contains(text, offers, search))) return null;
  const failed = offers.length === 0 ? backups.list().find(({ problem }) => problem !== null) : undefined;
  if (failed !== undefined)
    return `The text "${text}" was not found, because no backup of the data is verified. ${failed.problem ?? ''}`;
  return `The text "${text}" was not found in the data of the selected backups, so the page may show it without them.`;
}

/** Tests the backups that the system already has, and returns the parts that it restores. */
async function findRestored(
  { scan, row, backups }: Omit<CheckEvidence, 'site'>,
  search: BackupSearch,
): Promise<OfferedBackup[]> {
  const { existing, measured } = scan;
  const { deployment } = scan.reading;
  const restores = listSettledRestores(scan, deployment);
  if (existing === null || restores.length === 0) return [];
  const patterns = await backups.searchOwn(existing, search);
  const items = deployment.data.filter(({ id }) => restores.some(({ item }) => item === id));
  const offers = offerWithImports(items, { deployment, measured }, backups.verified(row));
  return restores.flatMap(({ item, backup, only = '.' }) => {
    const own = offers.get(item)?.filter((offer) => patterns.get(backup)?.includes(offer.backup)) ?? [];
    // The user may have written the path inside the backup differently.
    return (
      own.find((offer) => escapeTemplate(offer.only ?? '.') === only) ?? own.find(({ is_match }) => is_match) ?? []
    );
  });
}

/** @throws EngineError `usage` */
export function requireMaskable(token: Uint8Array): void {
  if (token.length < MIN_SECRET_BYTES)
    throw new EngineError('usage', 'The token of the health check is too short to be masked in program output.', {
      hint: `Use one with at least ${MIN_SECRET_BYTES} characters.`,
    });
}

function textsOf(offers: readonly OfferedBackup[]) {
  // A SQLite database is backed up with the files around it.
  const inner = offers.flatMap((offer) =>
    offer.tested.databases.filter(
      ({ kind, part }) => kind !== null && ADDRESSING[kind].by === 'path' && isInside(part, offer),
    ),
  );
  const all = [...inner, ...offers];
  return { texts: all.flatMap(({ texts }) => texts), pages: all.flatMap(({ pages }) => pages) };
}
