/** Selects the restore points of one system in a file repository, across the hosts that it has run on. No side effects. */
import { toDisplayName } from '../contents/count-tables.ts';
import type { BackupContext } from '../core/context.ts';
import { type BackupSpec, isListed } from '../core/spec.ts';
import { describeMove, groupByStay, hostPattern, type HostStay, isSameHost } from '../names/host-stays.ts';
import type { RepositoryRestorePoint } from './format.ts';

export interface SelectedSeries<Point> {
  /** In the order in which they were given. */
  copies: Point[];
  hostNote?: string | undefined;
}

const selectorsOf = ({ series, aliases = [] }: RepositoryRestorePoint): string[] => [...series, ...aliases];

export function selectSeries<Point extends RepositoryRestorePoint>(
  all: readonly Point[],
  spec: BackupSpec,
  { hosts }: Pick<BackupContext, 'hosts'>,
): SelectedSeries<Point> {
  if (isListed(spec)) return { copies: [...all] };
  const { stanza } = spec;
  const literal = all.filter((point) => stanza === undefined || selectorsOf(point).includes(stanza));
  const stays = hosts?.() ?? [];
  if (stays.length === 0) return { copies: literal };

  const pattern = hostPattern(stays);
  const neutral = (text: string): string => text.replace(pattern, '\0');
  const firstStayOf = ({ host }: Point): HostStay | undefined => stays.find(({ name }) => isSameHost(name, host));
  const named = all.filter(
    (point) => stanza === undefined || selectorsOf(point).map(neutral).includes(neutral(stanza)),
  );
  // The stanza may name another server, such as that of the database, to which the system has since moved.
  const precedesStay = (point: Point): boolean => point.madeMs < (firstStayOf(point)?.since ?? -Infinity);
  const namesOtherServer = stanza !== undefined && neutral(stanza) !== stanza && literal.some(precedesStay);
  if (namesOtherServer || !named.some((point) => firstStayOf(point) !== undefined)) return { copies: literal };

  const writerOf = ({ host = '', madeMs }: Point): HostStay | undefined =>
    stays.findLast(
      ({ backupNames = [], since, until }) => backupNames.includes(host) && madeMs >= since && madeMs < until,
    );
  const attributed = named.map((point) => ({ point, madeMs: point.madeMs, host: writerOf(point)?.name ?? point.host }));
  const groups = groupByStay(attributed, stays).map((group) => group.map(({ point }) => point));
  const continued = continueSeries(groups, ({ series: [content = ''] }) => neutral(content));
  const copies = named.flatMap((point) => {
    const series = continued.get(point);
    return series === undefined ? [] : { ...point, series };
  });
  const [latest] = copies.toSorted((a, b) => b.madeMs - a.madeMs);
  const fixedName = latest && describeFixedName(latest, writerOf(latest));
  return { copies, hostNote: describeIgnored(named, copies, stays) ?? fixedName };
}

function describeFixedName({ host }: RepositoryRestorePoint, writer: HostStay | undefined): string | undefined {
  if (writer === undefined || isSameHost(writer.name, host)) return undefined;
  return `The job on ${writer.name} writes under the name ${host}. Check that the old server no longer does.`;
}

/**
 * Maps each restore point to the series that it continues. The new host's other backup jobs are left out.
 * @param contentOf Returns the saved paths, separated by commas, or the name of the series.
 */
function continueSeries<Point extends RepositoryRestorePoint>(
  stays: readonly Point[][],
  contentOf: (point: Point) => string,
): Map<Point, Point['series']> {
  const known = new Map<string, Point['series']>();
  const continued = new Map<Point, Point['series']>();
  for (const points of stays) {
    const jobs = Map.groupBy(points, contentOf);
    const earlier = [...known.keys()];
    for (const [content, own] of jobs) {
      const related = earlier.filter((other) => other.split(',').some((path) => content.split(',').includes(path)));
      if (earlier.length > 0 && related.length === 0) continue;
      // A path that was not restored is missing from the new host's backups.
      const replaced = related.find((other) => !jobs.has(other)) ?? content;
      const series = known.get(content) ?? known.get(replaced) ?? own[0]?.series ?? [];
      known.set(content, series);
      for (const point of own) continued.set(point, series);
    }
  }
  return continued;
}

function describeIgnored(
  all: readonly RepositoryRestorePoint[],
  own: readonly RepositoryRestorePoint[],
  stays: readonly HostStay[],
): string | undefined {
  const latest = own.reduce((time, { madeMs }) => Math.max(time, madeMs), -Infinity);
  const newer = all.find(({ madeMs }) => madeMs > latest);
  const current = stays.at(-1);
  if (newer === undefined || current === undefined) return undefined;
  const ignored = `The newer backup ${toDisplayName(newer.name)} was ignored`;
  if (isSameHost(current.name, newer.host)) return `${ignored}, because it does not continue this series.`;
  const fix =
    latest < current.since
      ? ' If its backup job sets a fixed host name, release that job and refresh Host jobs, or correct that name.'
      : '';
  return `${ignored}, because it is from ${toDisplayName(newer.host ?? 'another host')}. ${describeMove(current)}${fix}`;
}
