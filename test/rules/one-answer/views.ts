/** Every place that gives an answer, in the order in which an operator meets them. A new caller is one more row. */
import { z } from 'zod';
import { AnnualSummary } from '../../../electron/contract/annual-summary.ts';
import { SystemRow } from '../../../electron/contract/home.ts';
import { listRestorePoints } from '../../../electron/contract/restore-timeline.ts';
import { type Grade, nameResult, RunResult } from '../../../electron/contract/results.ts';
import { judgeIncident } from '../../../electron/contract/incident-outcome.ts';
import { judgeRun } from '../../../electron/contract/run/outcome.ts';
import type { CommandResult } from '../../integration/command-line.ts';
import { unzip } from '../../support/audit-pack.ts';
import type { Atlas } from './atlas.ts';
import type { Question } from './inputs.ts';

export interface Answer {
  /** Null if the view has not judged anything, which is never right. */
  grade: Grade | null;
  /** What the view showed, for the message of a failed test. */
  shown: string;
}

export interface View {
  name: string;
  question: Question;
  read(atlas: Atlas): Promise<Answer>;
}

const GRADES: Readonly<Record<RunResult, Grade>> = {
  passed: 'passed',
  complete: 'passed',
  inconclusive: 'inconclusive',
  failed: 'failed',
  incomplete: 'failed',
  aborted: 'failed',
};

function ofResult(result: RunResult | undefined, shown = `${result}`): Answer {
  return { grade: result === undefined ? null : GRADES[result], shown };
}

export function ofStatus({ status, stdout, stderr }: CommandResult): Answer {
  return ofResult((['passed', 'failed'] as const)[status ?? -1], `status ${status}\n${stdout}${stderr}`);
}

/** Reads the first headline of a text, such as "Recovery not verified". */
export function ofHeadline(text: string): Answer {
  const words = RunResult.options.map(nameResult).join('|');
  const [, word] = new RegExp(`(?:Recovery|Rehearsal|Data restore) (${words})`, 'u').exec(text) ?? [];
  return ofResult(
    RunResult.options.find((result) => nameResult(result) === word),
    text,
  );
}

/** A system that only lacks its rehearsal has sound backups. */
function ofSystem([row]: readonly SystemRow[], question: Question): Answer {
  const shown = `${row?.verdict}: ${row?.because}`;
  if (row?.verdict === 'not-ready' || row?.verdict === 'down') return { grade: 'failed', shown };
  const isGood = row?.verdict === 'ready' || (question === 'backup' && row?.verdict === 'not-rehearsed');
  return { grade: isGood ? 'passed' : 'inconclusive', shown };
}

async function worstOf(atlas: Atlas, command: (backup: string) => string[]): Promise<Answer> {
  const latest = atlas.shell('ls nas/site-* | tail -n 1; ls nas/places-* | tail -n 1').trim().split('\n');
  const answers: Answer[] = [];
  for (const backup of latest) answers.push(ofStatus(await atlas.cli.run(...command(backup))));
  return answers.find(({ grade }) => grade !== 'passed') ?? { grade: 'passed', shown: JSON.stringify(answers) };
}

const Systems = z.object({ systems: z.array(SystemRow) });

const systemViews = (question: Question): View[] => [
  {
    name: 'status',
    question,
    read: async ({ cli }) => ofSystem(Systems.parse((await cli.run('status', '--json')).json()).systems, question),
  },
  {
    name: 'the start page',
    question,
    read: async (atlas) => ofSystem((await atlas.askWindow('home.view', {})).systems, question),
  },
  {
    name: 'the page of the system',
    question,
    read: async (atlas) => ofSystem([(await atlas.askWindow('system.view', { system: 'atlas' })).row], question),
  },
];

/** Takes the worst of the latest tests of each subject. */
function auditViews(question: Question, kind: 'restore' | 'recovery', folder: string): View[] {
  return [
    {
      name: 'the annual summary',
      question,
      async read({ cli }) {
        const { tests } = AnnualSummary.parse((await cli.run('report', 'year', '--json')).json());
        const latest = new Map(tests.filter((test) => test.kind === kind).map((test) => [test.subject, test.result]));
        return ofResult(worstResult([...latest.values()]));
      },
    },
    {
      name: 'the audit pack',
      question,
      async read(atlas) {
        await atlas.mustRun('report', 'pack', '-o', `${kind}-${Date.now()}.zip`);
        const pack = atlas.shell(`ls ${kind}-*.zip | tail -n 1`).trim();
        const pages = [...(await unzip(atlas.at(pack)))].filter(([path]) => path.startsWith(folder));
        const namedAs = (result: RunResult) =>
          pages.filter(([path]) => path.includes(nameResult(result).replace(' ', '-')));
        const flattering = namedAs('failed').find(([, page]) => /can be restored|was restored</u.test(String(page)));
        if (flattering !== undefined) return { grade: 'passed', shown: flattering[0] };
        return ofResult(worstResult(RunResult.options.filter((result) => namedAs(result).length > 0)));
      },
    },
  ];
}

const worstResult = (results: readonly RunResult[]): RunResult | undefined =>
  (['failed', 'inconclusive', 'passed'] as const).find((result) => results.includes(result));

const commandView = (question: Question, ...argv: string[]): View => ({
  name: `the exit status of ${argv.join(' ')}`,
  question,
  read: async ({ cli }) => ofStatus(await cli.run(...argv)),
});

export const BACKUP_VIEWS: readonly View[] = [
  commandView('backup', 'ready', 'atlas'),
  commandView('backup', 'status'),
  ...systemViews('backup'),
  {
    name: 'the restore points of the window',
    question: 'backup',
    async read(atlas) {
      const timeline = await atlas.askWindow('incident.timeline', { runbooks: ['atlas'], mode: 'live', params: {} });
      const status = listRestorePoints(timeline).at(-1)?.status;
      const grade = status === 'verified' ? 'passed' : status === 'untested' ? 'inconclusive' : 'failed';
      return { grade, shown: `${status}` };
    },
  },
  ...auditViews('backup', 'restore', 'restore-tests/'),
  {
    name: 'the exit status of prove',
    question: 'backup',
    read: (atlas) => worstOf(atlas, (backup) => ['prove', backup, '--no-save']),
  },
  {
    name: 'the exit status of restore',
    question: 'backup',
    read: (atlas) => worstOf(atlas, (backup) => ['restore', backup, '--to', `restored/${backup}`]),
  },
  commandView('backup', 'prove', '--all', '--older-every', '0'),
];

export async function readLastRun(atlas: Atlas) {
  const { runs } = await atlas.askWindow('run.list', {});
  const [summary, ...others] = runs;
  if (summary === undefined || others.length > 0) throw new Error(`There are ${runs.length} runs instead of one.`);
  return summary;
}

/** @param question A recovery is named by whether the service is back, and a rehearsal by its grade. */
const runViews = (question: Question): View[] => [
  {
    name: 'status last',
    question,
    read: async ({ cli }) => ofHeadline((await cli.run('status', 'last')).stdout),
  },
  { name: 'History', question, read: async (atlas) => ofResult((await readLastRun(atlas)).result) },
  {
    name: 'the end of the run in the window',
    question,
    async read(atlas) {
      const view = await atlas.askWindow('run.view', { run: (await readLastRun(atlas)).id });
      return ofResult(judgeRun(view)?.verdict);
    },
  },
  {
    name: 'the report',
    question,
    read: async (atlas) => ofHeadline((await atlas.mustRun('report', 'last', '--format', 'md')).stdout),
  },
  ...auditViews('test', 'recovery', 'recoveries/'),
];

export const REHEARSAL_VIEWS: readonly View[] = [...runViews('test'), ...systemViews('test')];

export const RECOVERY_VIEWS: readonly View[] = [
  ...runViews('service'),
  {
    name: 'incident show',
    question: 'service',
    read: async ({ cli }) => ofHeadline((await cli.run('incident', 'show', 'last')).stdout),
  },
  {
    name: 'the incident in the window',
    question: 'service',
    read: async (atlas) => ofResult(judgeIncident(await atlas.askWindow('incident.summary', { id: 'last' })).verdict),
  },
  {
    name: 'the RTO of the incident',
    question: 'service',
    async read(atlas) {
      const { total } = await atlas.askWindow('incident.view', { id: 'last' });
      return ofResult(total.met === true ? 'passed' : 'failed', `met: ${total.met}`);
    },
  },
  ...systemViews('test'),
];

export const NORMAL_VIEWS: readonly View[] = [
  commandView('backup', 'normal', 'verify'),
  {
    name: 'the return to normal in the window',
    question: 'backup',
    async read(atlas) {
      const { normal } = await atlas.askWindow('normal.view', {
        incident: (await readLastRun(atlas)).incident?.id ?? '',
      });
      const state = normal?.items.find(({ id }) => id === 'backup')?.state;
      return { grade: state === 'done' ? 'passed' : 'failed', shown: `${state}` };
    },
  },
];
