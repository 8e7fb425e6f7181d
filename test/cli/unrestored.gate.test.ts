/** Tests that no output of a recovery claims data whose restore did not run. */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { readFileSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { commandFolder } from '../support/command-folder.ts';
import { ENROLL, OPERATOR_ENV } from '../support/hosts/operator.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { openFolder } from '../support/till.ts';

useCheapScryptStandIn();

const START = ['--incident-start', 'now', '--operator', 'Kim'];
const REASONS = ['--acknowledge-unsigned', 'A test', '--proceed-not-ready', 'A test'];
const PAGES = { id: 'pages', kind: 'restore', backup: 'pages', on: 'pages' };
const MEDIA = { id: 'media', kind: 'restore', backup: 'media', on: 'media', verify: [{ run: ['false'] }] };
const OWN_COMMAND = { id: 'media', kind: 'run', run: ['false', '{{media}}'], budget: '1m' };
const OPEN = { id: 'open', kind: 'manual', confirm: 'It is open.', budget: '1m', restores_service: true };

/** A checksum list that names a file which is not in the archive. */
const SUMS = `${'0'.repeat(64)}  gone.txt\n`;

/** @param answer What the operator does when the step `media` fails. */
async function recover(steps: Parameters<typeof runbookText>[1], answer: string, files = ['page.txt']) {
  const cli = commandFolder(OPERATOR_ENV);
  onTestFinished(() => cli.remove());
  const at = (name: string): string => join(cli.folder, name);
  cli.write('page.txt', 'Saved');
  cli.write('SHA256SUMS', `${hash('sha256', 'Saved')}  page.txt\n${SUMS}`);
  const made = new Date(Date.now() - 3_600_000);
  for (const archive of [at('pages.tar'), at('media.tar')]) {
    execFileSync('tar', ['-cf', archive, '-C', cli.folder, ...files]);
    utimesSync(archive, made, made);
  }
  const system = {
    targets: { rto: '2h', rpo: '1d' },
    backups: { pages: { at: at('pages.tar') }, media: { at: at('media.tar') } },
    places: { pages: { folder: at('pages') }, media: { folder: at('media') } },
  };
  const media = { type: 'file', glob: at('media*.tar'), pick: 'newest-backup' };
  const params = steps.includes(OWN_COMMAND) ? { media } : { with_media: { type: 'bool', default: false } };
  const book = runbookText('book', [PAGES, ...steps, OPEN], { params });
  writeSystem(at('books'), system, { book });
  const failures = `failures: { media: [{ do: ${answer}, by: Kim, reason: A test }] }`;
  const answers = cli.write('answers.yaml', `confirmations: { open: {} }\n${failures}`);
  await cli.run(...ENROLL);
  const options = ['--runbooks', at('books'), '--answers', answers, '--json'];
  const ended = await cli.run('recover', 'book', ...START, ...REASONS, ...options);
  expect(ended.stdout, ended.stderr).toContain('"steps"');
  return { cli, status: ended.status, run: z.object({ run: RunDocument }).parse(ended.json()).run };
}

it.each([
  ['override', MEDIA],
  ['goto, to: open', MEDIA],
  ['abort', MEDIA],
  ['skip', OWN_COMMAND],
])('calls the data not restored after "%s"', async (answer, step) => {
  const { cli, status, run } = await recover([step], answer);
  expect(status).toBe(1);
  expect(run).toMatchObject({ coverage: { not_restored: ['media'] }, rto: { met: null }, rpo: { met: null } });
  const { stdout } = await cli.run('incident', 'show', run.incident?.id ?? '');
  expect(stdout).toMatch(/Recovery incomplete[^]*Data loss: Not restored/u);
  const file = join(cli.folder, 'report.md');
  await cli.run('report', run.id, '--format', 'md', '-o', file);
  const report = readFileSync(file, 'utf8');
  expect(report).toContain('Not restored: media.');
  expect(stdout + report).not.toMatch(/within the|\d h met/u);
});

it('calls a recovery and a rehearsal from a backup that lacks a file incomplete, and records that', async () => {
  const { cli, status, run } = await recover([{ ...MEDIA, when: 'with_media' }], 'skip', ['page.txt', 'SHA256SUMS']);
  expect([status, readFileSync(join(cli.folder, 'pages/page.txt'), 'utf8')]).toEqual([1, 'Saved']);
  expect(run).toMatchObject({ coverage: { not_restored: ['part of backup pages'] }, rpo: { met: null } });
  const { stdout } = await cli.run('incident', 'show', run.incident?.id ?? '');
  expect(stdout).toMatch(/Recovery incomplete[^]*Data loss: Not restored/u);
  const folder = openFolder(cli);
  const results = [...folder.journal.events({ types: ['check.result'] })].map(({ data }) => data['evidence']);
  await folder.close();
  expect(results).toContainEqual(expect.objectContaining({ fault: 'incomplete' }));
  const options = ['--runbooks', join(cli.folder, 'books'), '--answers', join(cli.folder, 'answers.yaml'), '--json'];
  const rehearsed = await cli.run('rehearse', 'book', ...options);
  expect(rehearsed.json()).toMatchObject({ run: { coverage: { not_restored: ['part of backup pages'] } } });
  expect(rehearsed.status).toBe(1);
});

it.each([
  ['is not needed', [{ ...MEDIA, when: 'with_media' }]],
  ['is replaced by a fallback', [MEDIA, { ...PAGES, id: 'fallback', on: 'media' }]],
])('meets the RPO if a restore %s', async (_, steps) => {
  expect(await recover(steps, 'skip')).toMatchObject({ status: 0, run: { rpo: { met: true } } });
});
