/** One passphrase for someone who works alone: it signs as that person, and unlocks the laptop's secrets. */
import { existsSync } from 'node:fs';
import { EngineError } from '../../../contract/errors.ts';
import { Person } from '../../../contract/audit-log.ts';
import type { Credentials } from '../../audit-log/credentials/credentials.ts';
import type { People } from '../../audit-log/people/people.ts';
import type { DeviceKeyKeeper } from './device-key-keeper.ts';

interface Laptop {
  people: People;
  credentials: Credentials;
  deviceKey: DeviceKeyKeeper;
}

/**
 * Enrolls the person as an operator, and unlocks the credential file with the same passphrase. A person who is already
 * enrolled, for example by a kit, must give their existing one. A credential file with another passphrase is unchanged.
 * @throws EngineError `refused` if the name is invalid, or the passphrase is too short or wrong
 */
export async function setUpOperator(
  { people, credentials }: Laptop,
  { name, passphrase }: { name: string; passphrase: string },
): Promise<Person> {
  const known = people.findNamed(name);
  const isEnrolled = known !== null && known.revoked_at === null;
  if (isEnrolled) await people.unlock(known.id, passphrase);
  const person = isEnrolled ? Person.parse(known) : await people.enroll({ name, roles: ['operator'], passphrase });
  if (await opensCredentialFile(credentials, passphrase)) credentials.setOwner(person.id);
  return person;
}

/** Unlocks what else has the verified passphrase of this person. Nobody else's passphrase is tried. */
export async function unlockAsOwner({ credentials, deviceKey }: Laptop, id: string, passphrase: string): Promise<void> {
  if (credentials.owner() !== id) return;
  if (credentials.vault.state().kind !== 'open') await opensCredentialFile(credentials, passphrase);
  if (deviceKey.view().locked === null) return;
  const bytes = Buffer.from(passphrase);
  // A corrupt key file must not stop a recovery. The key stays locked, which Settings shows.
  await deviceKey.unlock(bytes).catch(() => null);
  bytes.fill(0);
}

/** The command line creates a credential file without an owner, and people often give it their own passphrase. */
export async function tryOnOwnerlessFile(credentials: Credentials, passphrase: string): Promise<void> {
  if (credentials.owner() !== null) return;
  if (credentials.vault.state().kind === 'locked') await opensCredentialFile(credentials, passphrase);
}

/**
 * Unlocks the credential file, and the device key if one person's passphrase protects both.
 * @param passphrase remains owned by the caller
 * @throws EngineError `refused` if the passphrase is wrong
 */
export async function unlockCredentialFile(laptop: Laptop, passphrase: Uint8Array): Promise<void> {
  const { people, credentials, deviceKey } = laptop;
  const owner = people.find(credentials.owner() ?? '');
  // A file that does not exist yet would accept any passphrase, also a mistyped one.
  if (owner?.revoked_at === null && !existsSync(credentials.vault.path))
    await people.unlock(owner.id, new TextDecoder().decode(passphrase));
  await credentials.vault.unlock(Buffer.from(passphrase));
  if (owner !== null) await deviceKey.unlock(passphrase);
}

/** Unlocks the device key, and the credential file if one person's passphrase protects both. */
export async function unlockDeviceKey({ credentials, deviceKey }: Laptop, passphrase?: Uint8Array) {
  const view = await deviceKey.unlock(passphrase);
  // Trying a wrong passphrase on the credential file too would triple the time until it is rejected.
  if (passphrase === undefined || view.locked !== null) return view;
  if (credentials.owner() !== null && credentials.vault.state().kind === 'locked')
    await opensCredentialFile(credentials, passphrase);
  return view;
}

async function opensCredentialFile({ vault }: Credentials, passphrase: string | Uint8Array): Promise<boolean> {
  try {
    await vault.unlock(Buffer.from(passphrase));
    return true;
  } catch (thrown) {
    if (thrown instanceof EngineError) return false;
    throw thrown;
  }
}
