import { expect, it, onTestFinished } from 'vitest';
import { commandFolder } from '../support/command-folder.ts';

it("lists the examples' action items under the released name, until the user hides them", async () => {
  const here = commandFolder();
  onTestFinished(here.remove);
  const list = async (name: string): Promise<string> => (await here.run(name, 'list', '--json')).stdout;
  expect(await list('finding')).toContain('kravn');
  expect(await list('action-items')).not.toContain('kravn');
  await here.run('examples', 'hide');
  expect(await list('finding')).not.toContain('kravn');
}, 60_000);
