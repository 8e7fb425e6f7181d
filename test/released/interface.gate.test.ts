/** What the latest release's help and built-in runbooks offered must still be accepted. */
import { afterAll, expect, it } from 'vitest';
import { z } from 'zod';
import { commandFolder } from '../support/command-folder.ts';
import { readRecorded, releasesWith } from './archives.ts';
import { CommandShape, describeCommand } from './describe-commands.ts';
import { missingIn, readShown, REWRITTEN, Shipped } from './shipped.ts';

const [LATEST = '', ...OTHERS] = releasesWith('commands.json');
const cli = commandFolder();
afterAll(() => cli.remove());

it('is recorded for one release only', () => {
  expect([LATEST, ...OTHERS]).toEqual(['4b76817']);
});

it('every command still exists, with its options and their arguments', () => {
  const offered = z.array(CommandShape).min(100).parse(readRecorded(LATEST, 'commands.json'));
  expect(offered.flatMap((then) => brokenBy(then, describeCommand(then.words)))).toEqual([]);
});

it('the options that only installed schedules pass still exist', () => {
  const flags = describeCommand('blackstart prove')?.options.map(({ long }) => long);
  expect(flags).toEqual(expect.arrayContaining(['--network-file', '--report-killed']));
});

it('built-in runbooks have their parameters, secrets, checks and injects, and need nothing new', async () => {
  const gone: string[] = [];
  for (const then of z.array(Shipped).min(20).parse(readRecorded(LATEST, 'shipped.json'))) {
    const now = readShown((await cli.run('runbook', 'show', then.id, '--json')).stdout);
    if (!REWRITTEN.includes(then.id)) gone.push(...missingIn(then, now));
  }
  expect(gone).toEqual([]);
});

/** A command may accept more than before, but it must not accept less or require more. */
function brokenBy(then: CommandShape, now: CommandShape | undefined): string[] {
  if (now === undefined) return [`${then.words}: gone`];
  const asked = now.options
    .filter(
      ({ long, mandatory }) => mandatory && !then.options.some((option) => option.long === long && option.mandatory),
    )
    .map(({ long }) => `${then.words} ${long}: is asked for now`);
  const needed = (shape: CommandShape): number => shape.arguments.filter(({ required }) => required).length;
  const taken = (shape: CommandShape): number =>
    shape.arguments.some(({ many }) => many) ? Infinity : shape.arguments.length;
  const words = needed(now) > needed(then) || taken(now) < taken(then) ? [`${then.words}: takes other words`] : [];
  return [
    ...asked,
    ...words,
    ...then.options.flatMap((option) => {
      const same = now.options.find(({ long }) => long === option.long);
      if (same === undefined) return [`${then.words} ${option.long}: gone`];
      const choices = (option.choices ?? []).filter(
        (choice) => same.choices !== null && !same.choices.includes(choice),
      );
      const takes = same.value === option.value || (option.value !== 'optional' && same.value === 'optional');
      return [
        ...(takes && [null, same.short].includes(option.short) && (same.many || !option.many)
          ? []
          : [`${then.words} ${option.long}: is written otherwise`]),
        ...choices.map((choice) => `${then.words} ${option.long} ${choice}: gone`),
      ];
    }),
  ];
}
