import { expect, it } from 'vitest';
import { isAtCutover } from '../../../../electron/contract/cutover.ts';
import { cutOver } from '../../../../electron/engine/recovery/run/manager/cut-over.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';
import { createCompany, START, waitFor } from './company.ts';

useCheapScryptStandIn();

/** The last step makes it a rebuild, and is never reached. */
const STEPS = [
  ...['fence', 'cutover', 'wait'].map((id) => ({ id, kind: 'manual', confirm: 'It is done.', budget: '1m' })),
  { id: 'check-target', kind: 'rebuild', do: 'check-target' },
];

it('switches no system unless all of them wait for their cutover', async () => {
  const { at, open } = createCompany();
  for (const system of ['shop', 'wiki']) {
    const definition = {
      system,
      title: system,
      targets: { rto: '3650d' },
      places: { server: 'laptop' },
      snapshot: { compose: system, on: 'server' },
    };
    writeSystem(at('books', system), definition, { [system]: runbookText(system, STEPS, { system }) });
  }
  const { runs } = (await open()).folder;
  const start = async (id: string): Promise<string> => (await runs.start({ ...START, id, params: {} }, 'auto')).id;
  const fence = async (run: string): Promise<void> => {
    await waitFor(() => runs.view(run).steps[0]?.state === 'waiting');
    await runs.executeCommand(run, { do: 'confirm', step: 'fence' });
    await waitFor(() => isAtCutover(runs.view(run)));
  };
  const shop = await start('shop');
  const wiki = await start('wiki');
  const listStates = () => [shop, wiki].map((run) => runs.view(run).steps[1]?.state);

  await fence(shop);
  await expect(cutOver(runs, [shop, wiki])).rejects.toMatchObject({ code: 'refused' });
  expect(listStates()).toEqual(['waiting', 'pending']);

  await fence(wiki);
  await cutOver(runs, [shop, wiki]);
  expect(listStates()).toEqual(['succeeded', 'succeeded']);
});
