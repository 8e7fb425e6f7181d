/** Classifies a run's steps by the fidelity of the programs that they started in the lab. */
import { z } from 'zod';
import { Report } from '../../electron/contract/report.ts';
import { skipFolderPrefix } from '../../electron/engine/base/shell/placed-command.ts';
import type { RunAnswer, CommandResult } from '../integration/command-line.ts';
import type { Rehearsal } from './rehearsal.ts';
import type { Fidelity } from './unit.ts';

const Argv = z.array(z.string()).min(1);
const Commands = z.looseObject({
  run: Argv.optional(),
  pipe: z.array(Argv).optional(),
  wait_until: z.object({ run: Argv }).optional(),
  verify: z.array(z.looseObject({ run: Argv.optional() })).optional(),
});
const Programs = Commands.extend({
  id: z.string(),
  kind: z.string(),
  runbook: z.string().optional(),
  actions: z.array(Commands.extend({ health_check: z.unknown().optional() })).optional(),
  background: z.object({ stop: Argv }).optional(),
  modes: z
    .looseObject({
      rehearsal: z
        .union([z.string(), z.looseObject({ run: Argv.optional(), pipe: z.array(Argv).optional() })])
        .optional(),
    })
    .optional(),
});
type Programs = z.infer<typeof Programs>;
const Shown = z.object({
  runbook: z.looseObject({
    steps: z.array(z.looseObject({ id: z.string(), block: Programs, rehearsed: Programs.optional() })),
  }),
});

const LeftOut = Report.pick({ not_proven: true, not_taken: true }).required();

/** `judged` counts the steps that the engine performs itself, which are checks and plain waits. */
export interface Count {
  real: number;
  emulated: number;
  'stand-in': number;
  judged: number;
  /** Manual steps: confirmations, decisions, approvals and messages. */
  manual: number;
  /** These two counts come from the run's report. */
  'not proven': number;
  'other way': number;
}

type Step = RunAnswer['run']['steps'][number];
type Show = (runbook: string) => Promise<CommandResult>;

/** `unnamed` lists the programs that executed steps started but the rehearsal does not declare. */
export async function countSteps(
  rehearsal: Pick<Rehearsal, 'runbook' | 'programs' | 'isLive'>,
  steps: readonly Step[],
  show: Show,
  report: CommandResult,
): Promise<{ count: Count; unnamed: string[] }> {
  const isLive = rehearsal.isLive === true;
  const blocks = await blocksOf(rehearsal.runbook, '', show, isLive);
  // A live run's report has no such lists, because a live run only skips branches that were not taken.
  const { not_proven, not_taken } = isLive
    ? { not_proven: [], not_taken: steps.filter(({ state }) => state === 'skipped') }
    : LeftOut.parse(report.json());
  const count: Count = {
    real: 0,
    emulated: 0,
    'stand-in': 0,
    judged: 0,
    manual: 0,
    'not proven': not_proven.length,
    'other way': not_taken.length,
  };
  const unnamed = new Set<string>();
  for (const step of steps) {
    const block = blocks.get(step.id);
    if (block?.kind === 'call') continue; // A called runbook is counted by its own steps.
    const programs = block === undefined ? [] : programsOf(block);
    const done =
      ['succeeded', 'failed', 'overridden'].includes(step.state) && (isLive || block?.modes?.rehearsal !== 'simulate');
    if (done) for (const program of programs) if (rehearsal.programs[program] === undefined) unnamed.add(program);
    if (done && !not_proven.some(({ id }) => id === step.id)) count[kindOf(block, programs, rehearsal.programs)] += 1;
  }
  return { count, unnamed: [...unnamed] };
}

/**
 * Returns the steps keyed by their ID in the run. Steps of a called runbook are prefixed with the calling step's ID.
 */
async function blocksOf(runbook: string, prefix: string, show: Show, isLive: boolean): Promise<Map<string, Programs>> {
  const answer = await show(runbook);
  const { steps } = Shown.parse(answer.json()).runbook;
  const blocks = new Map<string, Programs>();
  for (const { id, block, rehearsed = block } of steps) {
    blocks.set(`${prefix}${id}`, isLive ? block : rehearsed);
    if (block.kind === 'call' && block.runbook !== undefined)
      for (const [inner, called] of await blocksOf(block.runbook, `${prefix}${id}/`, show, isLive))
        blocks.set(inner, called);
  }
  return blocks;
}

function programsOf({ run, pipe, wait_until, background, verify = [], modes, actions = [] }: Programs): string[] {
  const other = modes?.rehearsal;
  const main = typeof other === 'object' ? [other.run, ...(other.pipe ?? [])] : [run, ...(pipe ?? [])];
  const all = [...main, wait_until?.run, background?.stop, ...verify.map((assertion) => assertion.run)];
  // The request of a health check is built in.
  const ofActions = actions.flatMap((action) =>
    programsOf({ id: '', kind: 'run', ...action }).filter((one) => one !== 'curl' || action.health_check === undefined),
  );
  return [...new Set([...all.flatMap((argv) => (argv === undefined ? [] : [programIn(argv)])), ...ofActions])].map(
    (path) => path.split('/').pop() ?? path,
  );
}

/** Skips the wrappers that set a working directory or variables. */
function programIn(argv: readonly string[]): string {
  const inFolder = argv.slice(skipFolderPrefix(argv, 0) ?? 0);
  return inFolder.find((word) => word !== 'env' && !/^\w+=/u.test(word)) ?? '';
}

function kindOf(block: Programs | undefined, programs: readonly string[], known: Rehearsal['programs']): keyof Count {
  if (programs.length === 0) return ['check', 'wait', 'run'].includes(block?.kind ?? '') ? 'judged' : 'manual';
  const used: readonly (Fidelity | undefined)[] = programs.map((program) => known[program]);
  return used.includes('stand-in') ? 'stand-in' : used.includes('emulated') ? 'emulated' : 'real';
}
