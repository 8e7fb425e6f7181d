/** Tests the CLI listing of due and upcoming exercises. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { z } from 'zod';
import { ExerciseCalendar, ScheduledExercise } from '../../electron/contract/exercises.ts';
import { commandFolder, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';

const Schedule = ExerciseCalendar.omit({ drills: true }).extend({
  schedule: z.array(ScheduledExercise),
  ics: z.string().nullable(),
});
const WORK = `\n## Work\n${wikiStep('greet', 'kind: run\nrun: [echo, hello]\nverify: [{ stdout: { equals: hello } }]')}`;
const EXERCISES =
  'drills: [{ kind: rehearsal, title: Monthly drill, every: 30d, objective: It restores }, { kind: tabletop, title: After a rotation, after: rotation }]\nhistory: [{ test: Monthly drill, date: 2001-01-01, rto: 1h, status: pass }]\n';

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder();
});
afterEach(() => here.remove());

it('lists upcoming exercises with overdue ones first, event-driven ones, and past results', async () => {
  here.write('wiki.runbook.md', wikiRunbook(WORK, EXERCISES));
  const { status, json } = await here.run('exercises', 'schedule', '--days', '90', '--runbooks', here.folder, '--json');
  const answer = Schedule.parse(json());
  expect(status).toBe(0);
  expect(answer.schedule.length).toBeGreaterThanOrEqual(3);
  expect(answer.schedule[0]).toMatchObject({
    title: 'Monthly drill',
    last: '2001-01-01T00:00:00.000Z',
    at: '2001-01-31T00:00:00.000Z',
    objective: 'It restores',
  });
  expect(answer.after_events).toMatchObject([{ title: 'After a rotation', after: 'rotation' }]);
  expect(answer.results).toMatchObject([{ test: 'Monthly drill', rto_s: 3600, said: 'pass' }]);
  const text = await here.run('exercises', 'schedule', '--days', '90', '--runbooks', here.folder);
  expect(text.stdout).toMatch(/^2001-01-31 {2}rehearsal .* days overdue$/mu);
  expect(text.stdout).toMatch(/^after rotation {2}tabletop/mu);
});

it('exports the schedule as a calendar file', async () => {
  here.write('wiki.runbook.md', wikiRunbook(WORK, EXERCISES));
  expect(
    (await here.run('exercises', 'schedule', '--days', '40', '--ics', 'drills.ics', '--runbooks', here.folder)).status,
  ).toBe(0);
  expect(readFileSync(join(here.folder, 'drills.ics'), 'utf8')).toMatch(
    /^BEGIN:VCALENDAR[\s\S]*SUMMARY:Monthly drill/u,
  );
});

it('says in the lists and in the calendar file that a rehearsal on an emulation does not count', async () => {
  here.write('wiki.runbook.md', wikiRunbook(WORK, `${EXERCISES}rehearsal_emulates: AWS\n`));
  const note = 'A rehearsal does not count because it only emulates AWS.';
  for (const words of [['due'], ['schedule', '--ics', 'drills.ics']])
    expect((await here.run('exercises', ...words, '--runbooks', here.folder)).stdout.split(note)).toHaveLength(2);
  expect(readFileSync(join(here.folder, 'drills.ics'), 'utf8').replaceAll('\r\n ', '')).toContain(note);
});

it.each(['0', '1.5', 'soon', '4000'])('refuses to look %s days ahead', async (days) => {
  const { status, stderr } = await here.run('exercises', 'schedule', '--days', days);
  expect(status).toBe(2);
  expect(stderr).toContain('an integer from 1 to 3650');
});

it('reports an unwritable calendar file', async () => {
  const { status, stderr } = await here.run('exercises', 'schedule', '--ics', 'nowhere/drills.ics');
  expect(status).toBe(7);
  expect(stderr).toContain('Failed to write');
  expect(stderr).toContain('nowhere');
});
