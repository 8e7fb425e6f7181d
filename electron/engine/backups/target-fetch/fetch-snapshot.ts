/** Restores the selected paths of a restic snapshot with the target's own restic. */
import { z } from 'zod';
import { parseJson } from '../../base/platform/attempt.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { levelVerified } from '../core/ladder.ts';
import { exactTiming } from '../core/reading.ts';
import { type ListedEntry, planExtraction } from '../formats/plan-extraction.ts';
import { parseNode } from '../formats/restic/list-nodes.ts';
import { findRepairLoss } from '../formats/restic/repair-loss.ts';
import { readPassword, type Repository, withRestic } from '../formats/restic/repository.ts';
import { factsOfSnapshot, fetchSnapshots } from '../formats/restic/snapshots.ts';
import { pathPattern } from '../names/selection.ts';
import { parentOf } from '../streamed/entry-tree.ts';
import { type FetchedBackup, type FetchTask, readPrivateCas, reportBytes } from './fetch-task.ts';
import { listFetched, sanitizeFetched } from './fetched-tree.ts';
import { CannotFetch } from './work-folder.ts';
import type { ResticLocation } from '../formats/restic/remote-location.ts';

const RESTIC = scriptFile(new URL('./restic.sh', import.meta.url));
const Config = z.object({ id: z.string() });

const filesIn = (entries: readonly ListedEntry[]): ListedEntry[] => entries.filter(({ type }) => type === 'file');
const bytesIn = (entries: readonly ListedEntry[]): number => filesIn(entries).reduce((sum, { size }) => sum + size, 0);

export async function fetchSnapshot(task: FetchTask): Promise<FetchedBackup> {
  const { spec, only, work, context } = task;
  const found = await withRestic(spec, context, identify);
  if (found === null || 'outcome' in found) throw new CannotFetch('this laptop could not open the snapshot');
  const { id, snapshot, location } = found;
  await work.prepare({
    identity: `${snapshot.id} ${only ?? ''}`,
    programs: ['restic'],
    readable: location.repository.startsWith('s3:') ? undefined : `${location.repository}/config`,
    certificates: readPrivateCas(spec, context),
  });
  const restic = { script: RESTIC, input: credentialsOf(task, location) };
  const common = [snapshot.id, '--repo', location.repository, ...withoutLocalCa(location.options)];
  await work.run({ ...restic, title: 'List the snapshot on the target', args: ['list', id, ...common] });
  const nodes = parseListing(await work.readListing('\n'));
  const { roots = [], omitted, bytes = bytesIn(nodes) } = (only === null ? null : selectPaths(nodes, only)) ?? {};
  const includes = roots.map((root) => `--include=/${root.replace(/[*?[\]\\]/gu, String.raw`\$&`)}`);
  const args = ['restore', String(bytes), ...common, ...includes];
  const onBytes = reportBytes(context, bytes);
  await work.run({ ...restic, title: 'Restore the snapshot on the target', args, onBytes });
  onBytes(bytes);

  const tree = await listFetched(work);
  const count = filesIn(nodes).length - (omitted?.length ?? 0);
  if (filesIn(tree.entries).length !== count || bytesIn(tree.entries) !== bytes)
    throw new CannotFetch("its files do not match the snapshot's listing");
  // Before 0.18, restic restores every attribute.
  await sanitizeFetched(work, { filtersAttributes: tree.attributes.hasOthers });
  const madeMs = Date.parse(snapshot.time);
  const intact = levelVerified('restic restore --verify', 'restic verified the files against the repository');
  return {
    ...tree,
    omitted,
    label: `The snapshot ${snapshot.id.slice(0, 8)}`,
    facts: { ...found.facts, ...factsOfSnapshot(snapshot, [snapshot], bytesIn(nodes), context.clock.now()) },
    timing: exactTiming(madeMs, [madeMs]),
    intact: { ...intact, loss: await findRepairLoss(snapshot, async () => nodes) },
    hasCapabilities: tree.attributes.hasCapabilities,
  };
}

async function identify(repository: Repository) {
  const { call, context, location, facts } = repository;
  const [listed, config] = await Promise.all([fetchSnapshots(repository), call(context, 'cat', 'config')]);
  const id = Config.safeParse(parseJson(config.stdout.text)).data?.id;
  const snapshot = 'ok' in listed ? undefined : listed.copies[0];
  return id === undefined || snapshot === undefined ? null : { id, snapshot, location, facts };
}

function credentialsOf({ spec, context }: FetchTask, { env }: ResticLocation): string {
  const password = readPassword(spec, context);
  const variables = Object.entries(env).map(([name, value]) => `${name}=${value.trim()}`);
  return [Buffer.from(password ?? []).toString('base64'), ...variables].join('\n');
}

const withoutLocalCa = (options: readonly string[]): string[] =>
  options.filter((option, index) => option !== '--cacert' && options[index - 1] !== '--cacert');

/** With a repeated name, an older restic could write a file through a symlink. */
function parseListing(lines: Generator<Buffer>): ListedEntry[] {
  const nodes = new Map<string, ListedEntry>();
  // The first line describes the snapshot.
  lines.next();
  for (const line of lines) {
    const node = parseNode(line.toString());
    if (node === null) throw new CannotFetch('Blackstart cannot parse the output of its restic version');
    const parent = parentOf(node.name);
    if (node.name === '' || nodes.has(node.name) || (parent !== '' && nodes.get(parent)?.type !== 'folder'))
      throw new CannotFetch("the snapshot's listing has ambiguous names");
    nodes.set(node.name, node);
  }
  const all = [...nodes.values()];
  if (bytesIn(all) === 0) throw new CannotFetch('it found no data in the snapshot');
  return all;
}

function selectPaths(nodes: readonly ListedEntry[], only: string): ReturnType<typeof planExtraction> {
  const pattern = pathPattern(only);
  if (!nodes.some(({ name }) => pattern.test(name))) throw new CannotFetch(`${only} may be in a nested archive`);
  return planExtraction(nodes, only);
}
