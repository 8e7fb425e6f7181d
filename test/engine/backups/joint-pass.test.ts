/** Several steps take their folders from one pass over a real tar archive, as a repository's program prints it. */
import { execSync } from 'node:child_process';
import { Readable } from 'node:stream';
import { afterAll, expect, it } from 'vitest';
import type { EntryVisitor } from '../../../electron/engine/backups/core/file-pass.ts';
import { JointRead } from '../../../electron/engine/backups/core/joint-read.ts';
import { joinPass, type PassSource } from '../../../electron/engine/backups/formats/joint-pass.ts';
import { readMembers } from '../../../electron/engine/backups/formats/tar/tar-members.ts';
import { ByteSource } from '../../../electron/engine/backups/layers/byte-source.ts';
import { makeBench } from '../../support/probe.ts';

const bench = makeBench({});
afterAll(() => bench.remove());

const FILES = {
  'mail/inbox': 'Hello',
  'share/first': '',
  'share/second': '',
  'wiki/page': 'Rules',
  'usr/tool': 'Code',
};
const CREATE = `mkdir mail share wiki usr; printf Hello >mail/inbox; printf Rules >wiki/page; printf Code >usr/tool
ln mail/inbox share/first; ln mail/inbox share/second; tar -cf - ${Object.keys(FILES).join(' ')}`;
const archive = execSync(CREATE, { cwd: bench.folder });

function openRepository({ corrupt = '', large = '' } = {}) {
  const passes: string[][] = [];
  const entries = Object.entries(FILES).map(([name, text]) => ({
    name,
    type: 'file' as const,
    size: name === large ? 1e9 : text.length,
  }));
  const pass: PassSource['pass'] = (isWanted) => async (visit) => {
    passes.push(Object.keys(FILES).filter(isWanted));
    if (isWanted(corrupt)) throw new Error('corrupt');
    await readMembers(new ByteSource(Readable.from([archive])), (entry) =>
      isWanted(entry.name) ? visit(entry) : null,
    );
  };
  const context = { ...bench.context({}), joint: new JointRead(() => ['mail', 'share', 'wiki']) };
  async function restore(only: string): Promise<Record<string, string>> {
    const found: Record<string, string> = {};
    const visit: EntryVisitor = ({ name, type, target }) => {
      found[name] = type === 'link' ? `link to ${target}` : '';
      return (chunk) => void (found[name] += chunk.toString());
    };
    const passOf = await joinPass({ id: 'monday', entries, pass }, only, context);
    await passOf((name) => name.startsWith(`${only}/`), true)(visit, context, false);
    return found;
  }
  return { passes, restore };
}

it('reads the folders of all steps in one pass, and gives each its own', async () => {
  const { passes, restore } = openRepository();
  expect(await Promise.all([restore('wiki'), restore('mail')])).toEqual([
    { 'wiki/page': 'Rules' },
    { 'mail/inbox': 'Hello' },
  ]);
  expect(await restore('share')).toEqual({ 'share/first': 'Hello', 'share/second': 'link to share/first' });
  expect(passes).toEqual([['mail/inbox', 'share/first', 'share/second', 'wiki/page']]);
});

it('fails only the step whose own data is corrupt', async () => {
  const { restore } = openRepository({ corrupt: 'mail/inbox' });
  expect(await restore('wiki')).toEqual({ 'wiki/page': 'Rules' });
  await expect(restore('mail')).rejects.toThrow('corrupt');
});

it('does not hold a large folder in memory', async () => {
  const { passes, restore } = openRepository({ large: 'wiki/page' });
  for (const only of ['mail', 'wiki', 'share']) await restore(only);
  expect(passes).toEqual([['mail/inbox', 'share/first', 'share/second'], ['wiki/page']]);
});
