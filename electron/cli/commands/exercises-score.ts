import { EngineError } from '../../contract/errors.ts';
import type { RunView } from '../../contract/run.ts';
import { formatExerciseTime } from '../../contract/tabletop/plan.ts';
import type { ExerciseView, InjectView } from '../../contract/tabletop/view.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import type { Terminal } from '../terminal.ts';
import { CliCommand } from '../cli-command.ts';
import { isPassed, type ExerciseResult } from '../../contract/tabletop/result.ts';
import { inOrderOfTime } from '../../engine/reports/run-report/after-action/course.ts';
import { formatExerciseResult } from '../run-text.ts';

export function exercisesScoreCommand(): CliCommand {
  return new CliCommand('score')
    .description('show the result, ratings and score of a tabletop exercise')
    .runArgument()
    .example('blackstart exercises score last --json')
    .note('Exits with 0 if the exercise passed, 1 if it failed or was not evaluated, and 5 if it has not ended.')
    .handle(({ terminal, reader }, run: string) => {
      const view = reader().runs.view(run);
      const { exercise, tabletop } = view;
      if (exercise === undefined || tabletop === undefined)
        throw new EngineError('refused', `Run ${view.id} is not a tabletop exercise and has no score.`, {
          hint: 'To list runs and their modes, run: blackstart runs',
        });
      if (terminal.json) terminal.document(scoreDocument(view, exercise, tabletop));
      else print(terminal, exercise, tabletop);
      if (view.finished_at === null) return EXIT.waiting;
      return isPassed(tabletop.outcome) === true ? EXIT.good : EXIT.bad;
    });
}

function scoreDocument(
  view: RunView,
  { score, injects, objectives, clock, ended, plan }: ExerciseView,
  { outcome, summary }: ExerciseResult,
) {
  const seconds = (ms: number | null): number | null => (ms === null ? null : ms / 1000);
  return {
    run: view.id,
    runbook: view.runbook,
    title: plan.title,
    state: view.state,
    outcome,
    summary,
    ended: ended === null ? null : { why: ended.why, reason: ended.reason },
    exercise_s: clock.h_ms / 1000,
    score: {
      points: score.points,
      scored: score.judged,
      possible: score.come,
      planned: score.possible,
      pass: score.pass,
      open: score.open,
      passed: score.passed,
    },
    injects: injects.map(({ id, title, state, due_ms, fired, withdrawn, points, possible, expectations }) => ({
      id,
      title,
      state,
      due_s: seconds(due_ms),
      fired_s: seconds(fired?.h_ms ?? null),
      fired_at: fired?.at ?? null,
      early_s: seconds(fired?.early_ms ?? null),
      withdrawn: withdrawn?.reason ?? null,
      points,
      possible,
      expectations: expectations.map(
        ({ action, within_s, score: worth, verdict, late, seen_ms, points: got, note }) => ({
          action,
          within_s,
          score: worth,
          verdict,
          late,
          seen_s: seconds(seen_ms),
          points: got,
          note,
        }),
      ),
    })),
    objectives: objectives.map(({ id, text, rating, reason }) => ({ id, text, rating, reason })),
    rto: view.rto,
  };
}

function print(terminal: Terminal, { injects, objectives, plan }: ExerciseView, result: ExerciseResult): void {
  terminal.line(`EXERCISE  ${plan.title}`);
  for (const inject of inOrderOfTime(injects)) printInject(terminal, inject);
  for (const { text, rating, reason } of objectives)
    terminal.line(`  ${rating ?? '–'}  ${text}${reason === null ? '' : `: ${reason}`}`);
  terminal.line(formatExerciseResult(terminal, result));
}

function printInject(terminal: Terminal, { title, state, due_ms, fired, withdrawn, expectations }: InjectView): void {
  const when =
    fired === null ? (due_ms === null ? 'manual' : formatExerciseTime(due_ms)) : formatExerciseTime(fired.h_ms);
  terminal.line(
    `${when.padEnd(10)} ${title}${state === 'fired' ? '' : state === 'withdrawn' ? `: withdrawn, ${withdrawn?.reason ?? ''}` : ': not delivered'}`,
  );
  if (state !== 'fired') return;
  for (const { action, verdict, late, points, score } of expectations)
    terminal.line(
      `           ${(verdict === null ? 'open' : late ? 'late' : verdict).padEnd(7)} ${points} of ${score}  ${action}`,
    );
}
