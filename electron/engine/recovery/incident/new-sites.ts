/**
 * Records and replays what happens on a rebuilt site until it has returned to normal. The events belong to no run, so
 * they do not outdate a signed report, and reading them replays no run.
 */
import { z } from 'zod';
import { NormalWork, type PausedJob } from '../../../contract/rebuild.ts';
import { NormalState } from '../../../contract/return-to-normal.ts';
import { defineEvent } from '../../../contract/run/define-event.ts';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import type { Journal, JournalEvent, JournalReader } from '../../audit-log/journal/journal.ts';
import { Finding } from '../../../contract/findings.ts';
import { createFinding } from '../../findings/create-finding.ts';

const RemainingWork = NormalWork.extend({
  /** Null if production had not been measured. */
  comparison: z
    .object({
      is_complete: z.boolean(),
      /** Earlier releases recorded these instead of the findings. */
      differences: z.array(z.object({ id: z.string(), item: z.string() })).optional(),
    })
    .nullable(),
  /** Those that were open at the hand-over. */
  findings: z.array(Finding).optional(),
});
export type RemainingWork = z.infer<typeof RemainingWork>;

const ItemResult = z.object({ state: NormalState, text: z.string(), is_manual: z.boolean() });
export type ItemResult = z.infer<typeof ItemResult>;

/** `rebuild` is the id of the run. */
const SiteEvent = z.discriminatedUnion('type', [
  defineEvent('normal.opened', {
    rebuild: z.string(),
    incident: z.string(),
    system: z.string(),
    address: z.string(),
    has_backups: z.boolean(),
    /** The cluster pulls its images from the laptop. */
    is_served: z.boolean().exactOptional(),
    /** The site is a host other than this laptop. */
    is_server: z.boolean().exactOptional(),
    work: z.object({ sha256: z.string(), size: z.int() }),
  }),
  /**
   * The system file names the new site. `needs_key` means that it has lost its read-only key. Earlier releases took the cutover
   * for the switch of DNS, and have no `awaits_dns`.
   */
  defineEvent('normal.moved', {
    rebuild: z.string(),
    cutover_at: z.string().nullable(),
    needs_key: z.boolean(),
    awaits_dns: z.boolean().exactOptional(),
    /** The step with the DNS script has succeeded. */
    has_switched_dns: z.boolean().exactOptional(),
  }),
  defineEvent('normal.releasing', { rebuild: z.string(), item: z.string() }),
  defineEvent('normal.backing-up', { rebuild: z.string(), item: z.string() }),
  defineEvent('normal.moving-images', { rebuild: z.string(), registry: z.string() }),
  defineEvent('normal.result', { rebuild: z.string(), item: z.string(), ...ItemResult.shape }),
]);
type SiteEvent = z.infer<typeof SiteEvent>;
type Opened = Omit<Extract<SiteEvent, { type: 'normal.opened' }>['data'], 'work'>;
type Moved = Omit<Extract<SiteEvent, { type: 'normal.moved' }>['data'], 'rebuild'>;

/** The item under which the state of the read-only key is recorded. It is listed as part of the refresh. */
export const KEY_ITEM = 'key';

export interface NewSite extends Opened, RemainingWork {
  findings: Finding[];
  opened_at: string;
  moved: Moved | null;
  /** The first refresh that succeeded after the move and after the last release, or else the last that failed. */
  refresh: { at: string; error: string | null } | null;
  /** The latest result of each item. */
  results: Map<string, ItemResult>;
}

export type SiteJournal = Pick<JournalReader, 'events' | 'blobs'>;

export function recordSiteEvent(journal: Journal, event: SiteEvent, by?: string): void {
  journal.append({ ...event, run: null, actor: by === undefined ? 'engine' : `person/${by}` });
}

export function recordNewSite(journal: Journal, opened: Opened, work: RemainingWork): void {
  const { sha256, size } = journal.blobs.put(Buffer.from(JSON.stringify(work)));
  recordSiteEvent(journal, { type: 'normal.opened', data: { ...opened, work: { sha256, size } } });
}

/** Returns the jobs that the rebuild has paused, with the ids of their items on the list. */
export function listPausedJobs({ system, paused }: NewSite): { id: string; job: PausedJob }[] {
  return paused.map((job, index) => {
    const namesakes = paused.slice(0, index).filter(({ name }) => name === job.name).length;
    return { id: `${system}/${job.name}${namesakes === 0 ? '' : `#${namesakes + 1}`}`, job };
  });
}

/** The job's item on the list gets the result, as if the operator had released it. */
export async function releaseInRun(
  journal: Journal,
  rebuild: string,
  job: string,
  start: () => Promise<boolean>,
): Promise<boolean> {
  const site = readNewSites(journal).find((one) => one.rebuild === rebuild);
  const item = `${site?.system ?? ''}/${job}`;
  if (site?.results.get(item)?.state === 'done') return true;
  recordSiteEvent(journal, { type: 'normal.releasing', data: { rebuild, item } });
  const isStarted = await start();
  const text = isStarted ? 'Started by the recovery.' : 'The recovery could not start it. Release it again.';
  const state = isStarted ? 'done' : 'failed';
  recordSiteEvent(journal, { type: 'normal.result', data: { rebuild, item, state, text, is_manual: false } });
  return isStarted;
}

const REFRESHED = 'snapshot.refreshed';
const TYPES = [...SiteEvent.options.map((option) => option.shape.type.value), REFRESHED] as const;

const NO_RESULT: ItemResult = {
  state: 'failed',
  text: 'The release was started, but its outcome is unknown. Release it again.',
  is_manual: false,
};

/** Verifying the audit log reports the missing blob. */
const LOST_WORK: RemainingWork = { dns: [], paused: [], comparison: { is_complete: false } };

/** Returns the latest site of each system, oldest first. The work on a site that was replaced is obsolete. */
export function readNewSites(journal: SiteJournal): NewSite[] {
  const sites = new Map<unknown, NewSite>();
  for (const stored of journal.events({ types: TYPES })) {
    if (stored.type === REFRESHED) {
      noteRefresh(sites.get(stored.data['system']), stored);
      continue;
    }
    const event = SiteEvent.parse({ type: stored.type, data: stored.data });
    if (event.type === 'normal.opened') {
      const { work: blob, ...opened } = event.data;
      const text = readBlobText(journal.blobs, blob.sha256);
      const work = text === null ? LOST_WORK : RemainingWork.parse(JSON.parse(text));
      const progress = { opened_at: stored.wall, moved: null, refresh: null, results: new Map() };
      sites.delete(opened.system);
      sites.set(opened.system, { ...opened, ...work, ...progress, findings: findingsOf(opened, work) });
      continue;
    }
    const site = [...sites.values()].find(({ rebuild }) => rebuild === event.data.rebuild);
    if (site !== undefined) apply(site, event);
  }
  return [...sites.values()];
}

function findingsOf({ system }: Opened, { findings, comparison }: RemainingWork): Finding[] {
  if (findings !== undefined) return findings;
  return (comparison?.differences ?? []).map(({ id, item: subject }) => {
    const text = `${subject} differed from production after the rebuild.`;
    return createFinding(system, { id, code: 'rebuild-differs', level: 'at-risk', subject, text, can_accept: true });
  });
}

function apply(site: NewSite, { type, data }: Exclude<SiteEvent, { type: 'normal.opened' }>): void {
  switch (type) {
    case 'normal.moved':
      site.moved = data;
      return;
    case 'normal.releasing':
      site.results.set(data.item, NO_RESULT);
      // An earlier snapshot has the job as paused.
      site.refresh = null;
      return;
    case 'normal.moving-images':
      site.results.set('images', {
        ...NO_RESULT,
        text: 'The move has not finished. If it was interrupted, repeat it.',
      });
      // An earlier snapshot has the old image names.
      site.refresh = null;
      return;
    case 'normal.backing-up':
      return;
    case 'normal.result':
      site.results.set(data.item, ItemResult.parse(data));
  }
}

/** Before the move, a refresh reads the old site. A check that only reports drift stores nothing. */
function noteRefresh(site: NewSite | undefined, { wall: at, data: { outcome, error } }: JournalEvent): void {
  if (site?.moved == null || site.refresh?.error === null) return;
  if (typeof error === 'string') site.refresh = { at, error };
  else if (outcome === 'stopped') site.refresh = { at, error: 'The system is stopped. Start it, and refresh again.' };
  else if (outcome !== 'drifted') site.refresh = { at, error: null };
}
