/** Operations from `keeper.ts` that tests repeat after the power loss. */
import { NOTHING_SAID } from '../../../electron/contract/closing.ts';
import { listKeepOffers } from '../../../electron/contract/keep-offers.ts';
import type { SystemEdit } from '../../../electron/contract/system-settings.ts';
import type { DataFolder } from '../../../electron/engine/data-folder/open/open-data-folder.ts';
import { concludeIncident } from '../../../electron/engine/features/after-incident/close-incident.ts';

export const BY = 'Kim Lee';
export const OPERATOR = { operator: 'kim-lee', passphrase: 'four quiet words here' };
export const CUSTODIANS = ['Ada Sample', 'Ben Sample'];
export const OPEN_WORK = ['Order a disk', 'Order a disk', 'Notify the customers'];

/** This edit changes the runbook and the system file, and creates a contacts file. */
export const SYSTEM_EDIT: SystemEdit = {
  targets: { rto: '7 h' },
  values: { port: '6380' },
  contacts: [{ name: 'Ada Sample', phone: '', email: 'ada@example.org' }],
};

/** Closes the last incident and saves every offered change to the runbook. */
export async function closeLastOutage(folder: DataFolder): Promise<void> {
  const { id } = folder.incidents.show('last');
  const open = OPEN_WORK.map((title) => ({ title, owner: '', due: null }));
  const keep = listKeepOffers(folder.incidents.runs(id)).map((offer) => offer.id);
  await concludeIncident(folder, { id, by: BY, answers: { ...NOTHING_SAID, works: { shop: 'yes' }, open }, keep });
}
