/** Tests that the projector shows no answers, notes or upcoming content, and that its port is one-way. */
import { describe, expect, it, vi } from 'vitest';
import { ParticipantsView } from '../../../electron/contract/tabletop/participants.ts';
import { viewParticipants } from '../../../electron/engine/recovery/run/state/tabletop/view-exercise.ts';
import { ExercisePlan, type FacilitatorAction } from '../../../electron/contract/tabletop/plan.ts';
import { serveParticipants } from '../../../electron/engine/window-api/serve-participants.ts';
import { openLab, step } from '../../support/run-lab.ts';
import { setClock } from '../../support/set-clock.ts';

const BODY = `${step('have', 'kind: manual\nconfirm: x')}
\`\`\`yaml inject
id: rotated
at: manual
title: SECRET-TITLE
see: The envelope says version 3
text: What is read aloud
for: [legal]
questions: [Who is asked?]
note: SECRET-SOURCE
hints: [SECRET-HINT]
affects: [have]
outcome: unknown
expect: { action: SECRET-ANSWER, within: 5m, score: 17 }
\`\`\`

\`\`\`yaml inject
{ id: later, at: 'H+9:00', title: SECRET-FUTURE }
\`\`\`
`;

const PLAN = {
  title: 'Ours',
  story: 'Call +49 30 901820 now.',
  note: 'SECRET-PLAN',
  objectives: [{ id: 'lead', text: 'Take charge' }],
  rules: ['No blame'],
  end: { at: 'H+1:00' },
};

describe('the participant view', () => {
  it('has only the situation, the clock, the step and the fired injects', async () => {
    const lab = openLab({ clock: setClock() });
    const live = await lab.runs.start(
      { id: lab.write(BODY, 'lost: [dns]\ntargets: { rto: 4h }'), mode: 'tabletop', params: {} },
      'step',
    );
    const acts: FacilitatorAction[] = [
      { act: 'plan', plan: ExercisePlan.parse(PLAN) },
      { act: 'person', name: 'Helena Brandt', role: 'vp', presence: 'absent', reason: 'SECRET-REASON' },
      { act: 'start', held: true },
      { act: 'fire', inject: 'rotated' },
      { act: 'note', kind: 'observation', text: 'SECRET-NOTE' },
      { act: 'note', kind: 'answer', text: 'SECRET-SAID' },
      { act: 'note', kind: 'decision', text: 'Do not pay' },
      { act: 'note', kind: 'lesson', text: 'Print the list', owner: 'Kim', due: '2027-01-15' },
      { act: 'rate', objective: 'lead', rating: 'M', reason: 'SECRET-WHY' },
      { act: 'score', inject: 'rotated', expectation: 0, verdict: 'met', note: 'SECRET-SCORE' },
    ];
    for (const act of acts) await lab.runs.executeCommand(live.id, { do: 'exercise', act });
    await lab.runs.executeCommand(live.id, { do: 'start', step: 'have' });
    const view = live.view();
    const shown = viewParticipants(view, view.exercise ?? expect.fail('no exercise'));
    expect(ParticipantsView.strict().parse(shown)).toEqual(shown);
    expect(JSON.stringify(shown)).not.toContain('SECRET');
    expect(shown).toMatchObject({
      scenario: 'Call ‹contact hidden› now.',
      objectives: ['Take charge'],
      rules: ['No blame'],
      end_ms: 3_600_000,
      debrief: null,
      step: { number: 1, total: 1 },
      injects: [
        {
          heading: 'The envelope says version 3',
          text: 'What is read aloud',
          for: ['legal'],
          questions: ['Who is asked?'],
          h_ms: 0,
          withdrawn: false,
        },
      ],
      dead: ['dns'],
      absent: ['Helena Brandt'],
      unknown: ['Step 1, Step have'],
      target_ms: 14_400_000,
      ended: null,
    });
    await lab.runs.executeCommand(live.id, {
      do: 'exercise',
      act: { act: 'withdraw', inject: 'rotated', reason: 'SECRET' },
    });
    expect(JSON.stringify(shown)).not.toMatch(/Do not pay|Print the list/u);
    await lab.runs.executeCommand(live.id, { do: 'exercise', act: { act: 'debrief', open: true } });
    const after = live.view();
    const debriefed = viewParticipants(after, after.exercise ?? expect.fail('no exercise'));
    expect(JSON.stringify(debriefed)).not.toContain('SECRET');
    expect(debriefed.injects).toEqual([expect.objectContaining({ withdrawn: true })]);
    expect(debriefed.debrief).toEqual({
      objectives: [{ text: 'Take charge', rating: 'M' }],
      decisions: ['Do not pay'],
      strengths: [],
      lessons: [{ text: 'Print the list', owner: 'Kim', due: '2027-01-15' }],
    });
  });

  it('is sent immediately and after each change to the run, and input from the page is ignored', () => {
    const sent: unknown[] = [];
    const heard: ((frame: unknown) => void)[] = [];
    let tell: (event: { event: string; run?: string }) => void = () => undefined;
    let calls = 0;
    const closed = new AbortController();
    const port = {
      post: (frame: unknown) => {
        sent.push(frame);
      },
      onFrame: (listener: (frame: unknown) => void) => {
        heard.push(listener);
      },
    };
    const view = ParticipantsView.parse({
      run: 'r',
      title: 't',
      exercise: 'e',
      scenario: 's',
      objectives: [],
      rules: [],
      end_ms: null,
      debrief: null,
      day: 'd',
      clock: { h_ms: 0, at: 'x', speed: 0, state: 'planned', started_at: null },
      target_ms: null,
      step: null,
      phases: [],
      injects: [],
      dead: [],
      alive: [],
      unknown: [],
      absent: [],
      ended: null,
    });
    serveParticipants(
      port,
      closed.signal,
      {
        participants: (run) => {
          calls += 1;
          return run === 'r' ? view : null;
        },
        subscribe: (listener) => {
          tell = listener;
          return () => {
            tell = () => undefined;
          };
        },
      },
      'r',
    );
    expect(sent).toEqual([{ events: [view] }]);
    for (const listener of heard)
      for (const command of [
        { do: 'abort', reason: 'x' },
        { do: 'command', target: 'laptop', text: 'true', step: null },
      ])
        listener({ id: 1, method: 'run.command', params: { run: 'r', command } });
    expect(sent).toHaveLength(1);
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    tell({ event: 'run.changed', run: 'other' });
    vi.runAllTimers();
    expect(calls).toBe(1);
    tell({ event: 'run.changed', run: 'r' });
    tell({ event: 'run.changed', run: 'r' });
    vi.runAllTimers();
    expect(calls).toBe(2);
    tell({ event: 'run.changed', run: 'r' });
    closed.abort();
    tell({ event: 'run.changed', run: 'r' });
    expect(vi.getTimerCount()).toBe(0);
    vi.runAllTimers();
    expect(sent).toHaveLength(2);
  });
});
