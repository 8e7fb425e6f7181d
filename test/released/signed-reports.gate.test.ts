/**
 * Tests the reports signed by each release, in every format: genuine reports verify, altered ones do not, and exporting
 * reproduces the same file.
 */
import { readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { ReportVerification } from '../../electron/contract/report-signature.ts';
import { commandFolder } from '../support/command-folder.ts';
import { releasesWith, unpackHome } from './archives.ts';

const Runs = z.object({ identity: z.object({ run: z.string() }) });

describe.each(releasesWith('views.json'))('a report of %s', (release) => {
  const here = commandFolder();
  const read = (name: string): string => readFileSync(join(here.folder, name), 'utf8');
  const problemsOf = async (text: string): Promise<string[]> => {
    const said = await here.run('report', 'verify', here.write('checked', text), '--json');
    const { problems } = ReportVerification.parse(said.json());
    expect(said.status).toBe(problems.length === 0 ? 0 : 1);
    return [...new Set(problems.map(({ kind }) => kind))];
  };
  beforeAll(() => {
    unpackHome(release, 'home', join(here.folder, 'home'));
    renameSync(join(here.folder, 'home/data'), here.data);
  });
  afterAll(() => here.remove());

  it.each([
    ['html', 'Mara Lind', 'file.changed'],
    ['json', 'Mara Lind', 'signature.other'],
    ['json', '  "generated_at"', ['f91b718', '85f2703'].includes(release) ? 'file.changed' : 'file.unsigned'],
    ['md', 'Mara Lind', 'report.shape'],
    ['csv', 'succeeded', 'report.shape'],
  ])('verifies as %s, but not with a change at %s', async (format, place, kind) => {
    const text = read(`home/report.${format}`);
    expect(await problemsOf(text)).toEqual([]);
    expect(await problemsOf(text.replace(place, ` ${place}`))).toContain(kind);
  });

  it.each(['html', 'json', 'md', 'csv'])('verifies when it is exported again as %s', async (format) => {
    const { run } = Runs.parse(JSON.parse(read('home/report.json'))).identity;
    await here.run('report', run, '--format', format, '-o', 'again');
    expect(await problemsOf(read('again'))).toEqual([]);
  });
});
