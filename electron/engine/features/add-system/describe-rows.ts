/** Words the table of a server's proposal. No side effects. */
import type { ProposedRow } from '../../../contract/add-server.ts';
import {
  describeUncovered,
  hasSearched,
  neededData,
  SOURCE_LABELS,
  uncoveredData,
  choiceOf,
  providerSnapshotOf,
} from '../../../contract/add-system.ts';
import { describeDifferences } from '../../../contract/backup-comparison.ts';
import { proxiedUrlsOf } from '../../../contract/links.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { sourceKindOf } from '../../../contract/system.ts';
import { formatBytes, joinWithAnd, pluralize, systemName, capitalize } from '../../../contract/wording.ts';
import { modelOf, runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import type { LinkedSystem } from '../../snapshots/links/link-systems.ts';
import { isLoopback } from '../../base/platform/socket-address.ts';
import type { ServerLinks } from './row-links.ts';
import { isSelected, nameOfRow, type Row, type SelectedRow } from './server-rows.ts';
import { listNames } from '../../snapshots/links/describe-need.ts';
import { isDataUnknown } from '../../snapshots/checks/judge-unknown-data.ts';
import { jobsOf } from '../../platforms/jobs/paused-state.ts';

export type Details = NonNullable<ProposedRow['details']>;

export interface RowContext {
  rows: readonly Row[];
  links: ServerLinks;
  stored: readonly LinkedSystem[];
}

const MAX_NAMES = 3;

const listSome = (names: readonly string[]): string => listNames([...new Set(names)], MAX_NAMES);

function describeServer({ runtime, workloads }: Deployment): string | null {
  if (runtime.kind !== 'server') return null;
  const release = capitalize(runtime.release.replace(/ \S+$/u, ''));
  const services = workloads.filter(({ name }) => name.endsWith('.service'));
  const counts = Object.entries({ service: services.length, job: runtime.jobs.length });
  return [release, ...counts.flatMap(([noun, count]) => (count === 0 ? [] : pluralize(count, noun, `${noun}s`)))].join(
    ', ',
  );
}

function describeRuntime({ subject, candidate }: Row, deployment: Deployment | undefined): string {
  const { settings } = subject.source;
  if ('container' in settings && settings.container !== undefined) return `${settings.engine ?? 'docker'} run`;
  if (modelOf(settings).isWholeServer) return (deployment && describeServer(deployment)) ?? 'Whole server';
  const jobs = deployment && runtimeFacts(deployment).jobs;
  if (jobs !== undefined) {
    const schedulers = listSome(jobs.map(({ kind }) => (kind === 'timer' ? 'timer' : 'cron')));
    return `${schedulers}, ${pluralize(jobs.length, 'job', 'jobs')}`;
  }
  const [platform = ''] = SOURCE_LABELS[sourceKindOf(settings)].split(' ');
  const count = (deployment ?? candidate)?.workloads.length ?? 0;
  const noun = modelOf(settings).site === 'cluster' ? 'workloads' : 'services';
  return count > 1 ? `${platform}, ${count} ${noun}` : platform;
}

function describeAddress(deployment: Deployment): string {
  const { routes = [] } = runtimeFacts(deployment);
  const proxied = proxiedUrlsOf(deployment).flatMap(({ url }) => URL.parse(url)?.host ?? []);
  const names = [...proxied, ...routes.map(({ name }) => name)];
  if (names.length > 0) return listSome(names);
  const published = deployment.workloads.flatMap(({ ports }) => ports).filter(({ address }) => !isLoopback(address));
  const ports = [...new Set(published.map(({ port }) => port))].sort((a, b) => a - b);
  if (ports.length > 0) return `${ports.length === 1 ? 'Port' : 'Ports'} ${listSome(ports.map(String))}`;
  return modelOf(deployment).hasOnlyJobs ? '' : 'Internal';
}

function countData({ data }: Deployment, items: readonly { id: string }[]): string {
  const listed = data.filter(({ id }) => items.some((item) => item.id === id));
  const kinds = [...Map.groupBy(listed, ({ kind }) => kind)];
  return joinWithAnd(kinds.map(([kind, all]) => pluralize(all.length, kind, `${kind}s`)));
}

export function listIncomplete({ addition }: SelectedRow, { proposal, settings }: Details) {
  const chosen = addition.chosenOffers();
  return neededData(proposal, settings).flatMap((item) => {
    const rows = chosen.find((one) => one.item === item.id)?.offer.differences ?? [];
    return rows.length === 0 ? [] : { ...item, text: describeDifferences({ rows: [...rows] }) };
  });
}

function describeData(row: SelectedRow, details: Details): ProposedRow['data'] {
  const { proposal, settings } = details;
  const { deployment } = row.addition.reading;
  const open = uncoveredData(proposal, settings);
  if (open.length > 0) {
    const state = hasSearched(proposal) ? ` ${describeUncovered(proposal)}` : '; no backup selected';
    return { state: 'open', text: `${countData(deployment, open)}${state}` };
  }
  const incomplete = listIncomplete(row, details);
  if (incomplete.length > 0) return { state: 'open', text: `${countData(deployment, incomplete)} partly backed up` };
  const kept = neededData(proposal, settings).filter(({ id }) => !Object.hasOwn(settings.exclude, id));
  const unread = kept.filter(
    (item) => providerSnapshotOf(item, settings) !== undefined || choiceOf(item, settings)?.is_unverified === true,
  );
  if (unread.length > 0) return { state: 'none', text: `${countData(deployment, unread)} not verified` };
  const bytes = kept.reduce((sum, { size }) => sum + (size ?? 0), 0);
  if (kept.length > 0)
    return { state: 'ok', text: `${countData(deployment, kept)}${bytes > 0 ? `, ${formatBytes(bytes)}` : ''}` };
  const jobs = jobsOf(deployment).map(({ name }) => name);
  if (modelOf(deployment).hasOnlyJobs) return { state: 'none', text: `${listSome(jobs)}; paused after a rebuild` };
  const { length } = proposal.certificates;
  const certificates = length === 0 ? '' : `; ${pluralize(length, 'certificate', 'certificates')}`;
  const none = isDataUnknown(deployment, []) ? 'No data found' : 'No data';
  return { state: 'none', text: `${proposal.data.length > 0 ? 'Excluded' : none}${certificates}` };
}

function describeLeftOut({ added, failure, candidate }: Row): Pick<ProposedRow, 'state' | 'data'> {
  if (added !== undefined) return { state: 'added', data: { state: 'none', text: 'Added earlier' } };
  if (failure !== undefined) return { state: 'unreadable', data: { state: 'open', text: 'Could not be read' } };
  const text = candidate?.isRunning === false ? 'Stopped; not selected' : 'Not selected';
  return { state: 'unselected', data: { state: 'none', text } };
}

export function describeRow(row: Row, context: RowContext): ProposedRow {
  const { id, added } = row;
  const name = nameOfRow(row);
  const system = isSelected(row) ? row.addition.system : added?.file.definition.system;
  const deployment = (row.reading ?? context.stored.find((one) => one.system === system))?.deployment;
  const common = {
    id,
    name,
    runs_as: describeRuntime(row, deployment),
    address: deployment === undefined ? '' : describeAddress(deployment),
    depends_on: context.links.get(system ?? '')?.depends_on.map(systemName) ?? [],
  };
  if (!isSelected(row)) return { ...common, ...describeLeftOut(row), details: null };
  const details = { proposal: row.addition.proposal(), settings: row.addition.settings };
  return { ...common, state: 'selected', data: describeData(row, details), details };
}

/** Systems that share an image store it once. */
export function sumImages(selected: readonly Details[]): number | null {
  const images = selected.flatMap(({ proposal, settings }) =>
    proposal.services.flatMap(({ name, image }) => (Object.hasOwn(settings.exclude, name) ? [] : (image ?? []))),
  );
  const distinct = new Map(images.map(({ id, size }) => [id, size]));
  const sizes = [...distinct.values(), ...selected.flatMap(({ proposal }) => proposal.other_images)];
  return sizes.includes(null) ? null : sizes.reduce((sum: number, size) => sum + (size ?? 0), 0);
}
