import { expect, it } from 'vitest';
import { screenSteps } from '../../../../electron/engine/features/recovery-plan/plan-content.ts';
import { type PrintedStep, printedStep } from '../../../../electron/engine/script-writer/printed-step.ts';

function screen(fields: Partial<PrintedStep>) {
  const stages = [{ title: 'Restore', steps: [printedStep('Load', fields)] }];
  const procedure = { runbook: 'wiki', title: 'Wiki', scenario: '', isRebuild: false, stages };
  const { procedures, ...found } = screenSteps([procedure], ['/home/kim']);
  return { ...found, step: procedures[0]?.stages[0]?.steps[0] };
}

it.each([
  'psql postgres://app:hunter2@db/shop',
  "curl 'https://status.test/up?site=2&api_key=hunter2'",
  "PGPASSWORD='hunter2' psql",
  'mariadb --password=hunter2 shop',
])('finds the secret in %s', (line) => {
  expect(screen({ commands: [line] }).stepsWithSecrets).toEqual(['Load']);
});

it.each([
  'psql "postgres://app:$PASSWORD@db/shop"',
  "curl 'https://shop.test:8443/a@b?page=2'",
  'PGPASSWORD="$(cat "$RAM"/password)" psql',
  'restic --password-file=key snapshots',
  'ls /srv/home/kim/files',
])('leaves %s as it is', (line) => {
  expect(screen({ commands: [line] })).toMatchObject({
    step: { commands: [line], text: [] },
    stepsWithSecrets: [],
    stepsWithLaptopFiles: [],
  });
});

it('names a step that needs a file of the laptop, unless it runs on a server', () => {
  const commands = ["sh '/home/kim/restore it.sh'"];
  expect(screen({ commands }).stepsWithLaptopFiles).toEqual(['Load']);
  expect(screen({ commands, where: 'the new server' }).stepsWithLaptopFiles).toEqual([]);
});
