/** Prints the end of a live recovery in few lines: the differences, the result and the next step. */
import { describeComparisons, describeRowResult, listDifferences } from '../../contract/comparison-view.ts';
import { escapeInvisible } from '../../contract/escape-invisible.ts';
import type { RunView } from '../../contract/run.ts';
import { systemName, toSentence } from '../../contract/wording.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { viewNormalList } from '../../engine/features/return-to-normal/find-item.ts';
import { paintSign } from '../comparison-text.ts';
import { formatHandover } from '../handover-text.ts';
import { formatBriefHealth } from '../health-text.ts';
import { describeOpenRecords, formatNextStep, formatPausedArchiving } from '../normal-text.ts';
import { toOneLine } from '../printable.ts';
import type { Session } from '../session.ts';
import type { Terminal } from '../terminal.ts';

/** Leaves room for the two lines that say how to close the incident. */
const MAX_LINES = 23;

export function captureLines(terminal: Terminal, print: (terminal: Terminal) => void): string[] {
  const lines: string[] = [];
  print({ ...terminal, line: (...more) => void lines.push(...more) });
  return lines;
}

function formatDifferences(terminal: Terminal, runs: readonly RunView[]): string[] {
  const compared = runs.flatMap(({ system, rebuild }) =>
    rebuild?.comparison === undefined ? [] : { system, comparisons: [rebuild.comparison] },
  );
  const byResult = Map.groupBy(compared, ({ comparisons }) => describeComparisons(comparisons));
  const groups = [...byResult].map(([result, same]) => {
    const rows = listDifferences(same.flatMap(({ comparisons }) => comparisons)).map((row) => {
      const text = `${row.item}: ${toSentence(row.found)} Production: ${toSentence(row.production)} ${describeRowResult(row)}`;
      return `  ${paintSign(terminal, row)} ${escapeInvisible(toOneLine(text))} (ID ${row.difference.id})`;
    });
    return [`${same.map(({ system }) => systemName(system)).join(', ')}: ${result}`, ...rows];
  });
  return groups.toSorted((a, b) => b.length - a.length).flat();
}

export function printBriefResult(
  session: Pick<Session, 'terminal' | 'command'>,
  folder: DataFolder,
  { incident, runs }: { incident: string; runs: readonly RunView[] },
  { systems, result }: { systems: readonly string[]; result: readonly string[] },
): void {
  const { terminal, command } = session;
  const list = viewNormalList(folder, incident);
  const dns = describeOpenRecords(list);
  const handover = runs.flatMap((run) => {
    const [heading, ...rest] = formatHandover(folder, run);
    return heading === undefined
      ? []
      : [runs.length === 1 ? heading : `${systemName(run.system)}. ${heading}`, ...rest];
  });
  const next = list === null ? [] : [...formatPausedArchiving(session, list), ...formatNextStep(session, list)];
  const sections = [
    systems,
    handover,
    formatDifferences(terminal, runs),
    formatBriefHealth(terminal, runs),
    result,
    dns.map((line) => escapeInvisible(line)),
  ];
  const whole = `The report has the rest: ${command(['incident', 'report', incident, '-o', 'incident.html'])}`;
  terminal.line('', ...fitSections(sections, MAX_LINES - next.length - 1, whole), ...next);
}

/**
 * Joins sections of lines. If they exceed `most`, the longest lose their last lines and say how many.
 * @param whereAll The last line of a result that was shortened.
 */
export function fitSections(sections: readonly (readonly string[])[], most: number, whereAll: string): string[] {
  const countWith = (limit: number): number => sections.reduce((sum, { length }) => sum + Math.min(length, limit), 0);
  if (countWith(Infinity) <= most) return sections.flat();
  let limit = most;
  while (limit > 2 && countWith(limit) >= most) limit -= 1;
  const shorten = (lines: readonly string[]): readonly string[] =>
    lines.length <= limit ? lines : [...lines.slice(0, limit - 1), `  … and ${lines.length - limit + 1} more lines`];
  return [...sections.flatMap(shorten), whereAll];
}
