/** Finds the recovery key whose shares open a kit that is packed now. */
import { SHARE_SNAPSHOT_KEY } from '../../../contract/setup-commands.ts';
import { isUnusableShare } from '../../../contract/key-register.ts';
import type { KitGap, KitKey } from '../../../contract/kit.ts';
import { SNAPSHOT_ESCROW } from '../../../contract/snapshot.ts';
import { testKey } from '../../keys/quorum/ask-quorum.ts';
import { type RegisteredKey, currentGeneration, currentVersion } from '../../keys/register/register-state.ts';
import type { KeyRegisterHost } from '../../keys/register/register.ts';
import { wholeFormat } from '../../keys/register/verify.ts';
import { keyView } from '../../keys/register/view-register.ts';

const gap = (text: string, command: string[]): KitGap => ({ kind: 'key-shares', system: null, text, command });

/** @param identity The snapshot key. If it is null, the key is taken by its usual id and reported as not verified. */
export async function findKitKey(
  host: KeyRegisterHost,
  identity: string | null,
): Promise<{ key: KitKey | null; gaps: KitGap[] }> {
  const register = host.registerState();
  const usual = register.keys.get(SNAPSHOT_ESCROW);
  const found = identity === null ? usual : await findByPublicHash(host, identity);
  if (found === undefined) {
    const text =
      'The snapshot key is not on paper, so this kit cannot be opened without this laptop. Print key shares, then pack the kit again.';
    return { key: null, gaps: [gap(text, [...SHARE_SNAPSHOT_KEY, ...(usual === undefined ? [] : ['--rotate'])])] };
  }
  const { key } = found;
  const { scheme, threshold, total, sheets } = currentGeneration(currentVersion(found)).enrolled;
  const view = keyView(register, found, host.clock.now()).versions.find(({ state }) => state === 'current');
  const usable = view?.shares.filter(({ state }) => !isUnusableShare(state)) ?? [];
  const custodians = usable.flatMap(({ custody }) => custody?.custodian ?? []);
  const gaps = [];
  if (identity === null)
    gaps.push({
      ...gap(`The snapshot key is locked or missing, so it was not verified that the shares of ${key} open this kit.`, [
        'credentials',
        'status',
      ]),
      missing: 'a check that the key shares open it',
    });
  if ((view?.quorum.verified.length ?? 0) < threshold)
    gaps.push({
      ...gap(`Too few shares of ${key} are verified, so they may not open this kit.`, ['keys', 'status']),
      missing: 'enough verified key shares',
    });
  return { key: { key, scheme, threshold, total, custodians, layout: sheets ?? null }, gaps };
}

async function findByPublicHash(host: KeyRegisterHost, identity: string): Promise<RegisteredKey | undefined> {
  const isUsual = ({ key }: RegisteredKey): number => Number(key.startsWith(SNAPSHOT_ESCROW));
  // Each comparison takes half a second.
  for (const key of [...host.registerState().keys.values()].toSorted((a, b) => isUsual(b) - isUsual(a))) {
    const version = currentVersion(key);
    const { scheme, commitment } = currentGeneration(version).enrolled;
    const format = wholeFormat(scheme);
    if (commitment === null || version.retired !== null || (format !== 'raw' && format !== 'age')) continue;
    const given = { format, bytes: Buffer.from(identity) };
    const verdict = await testKey(given, { keyCommitment: commitment }, { nodePath: host.nodePath });
    if (verdict.key.state === 'match') return key;
  }
  return undefined;
}
