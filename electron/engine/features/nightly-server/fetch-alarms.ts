/** After an attack, the later kits are not used. But only they may have the alarm that tells when the attack began. */
import { hash } from 'node:crypto';
import { EngineError } from '../../../contract/errors.ts';
import { FaultError } from '../../backups/core/fault.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { KIT_ALARMS_FETCHED } from '../../runbooks/kit/nightly-server-events.ts';
import { openUploadedKit } from './download-kit.ts';
import type { KitRepository, UploadedKit } from './kit-repository.ts';

/** Whether another upload may still be usable. */
export const isFaultOfUpload = (thrown: unknown): thrown is Error =>
  thrown instanceof FaultError || (thrown instanceof EngineError && ['refused', 'bad'].includes(thrown.code));

/** @param later Highest number first. The first one that the server has signed is used. */
export async function fetchAlarms(
  { journal }: DataFolder,
  store: KitRepository,
  later: readonly UploadedKit[],
  vkey: string,
): Promise<void> {
  for (const uploaded of later) {
    try {
      const { number, files } = await openUploadedKit(store, uploaded, vkey);
      const text = await store.readText(uploaded, KIT_PATHS.results);
      if (files.find(({ path }) => path === KIT_PATHS.results)?.sha256 !== hash('sha256', text)) continue;
      const results = { ...journal.blobs.put(Buffer.from(text)) };
      journal.append({ type: KIT_ALARMS_FETCHED, run: null, actor: 'engine', data: { vkey, number, results } });
      return;
    } catch (thrown) {
      if (!isFaultOfUpload(thrown)) throw thrown;
    }
  }
}
