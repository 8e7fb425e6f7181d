/** The key process for a Vault snapshot. Its exit releases the root key, the keyring and all that they decrypted. */
import { type ChildResponse, type DecodedFrame, serveOneRequest } from '../child/frame.ts';
import { VaultFault } from './faults.ts';
import { type VaultReply, VaultRequest } from './protocol.ts';
import { SnapshotReader } from './read-snapshot.ts';
import { streamEntries } from './stream-entries.ts';

async function work({ header, take }: DecodedFrame): Promise<ChildResponse> {
  const { file, keyBytes, secret, now } = VaultRequest.parse(header);
  const reader = new SnapshotReader(streamEntries(file));
  const reply = (more: Partial<VaultReply>): VaultReply => ({
    seal: reader.seal,
    fault: null,
    mounts: 0,
    secrets: 0,
    ...more,
  });
  try {
    if (keyBytes === null) return { header: reply({ seal: await reader.readSeal() }) };
    const { value, ...counts } = await reader.open(take(keyBytes), secret, now);
    return { header: reply(counts), ...(value && { payload: value }) };
  } catch (thrown) {
    if (!(thrown instanceof VaultFault)) throw thrown;
    return { header: reply({ fault: { code: thrown.fault, detail: thrown.message } }) };
  } finally {
    await reader.close();
  }
}

await serveOneRequest(work);
