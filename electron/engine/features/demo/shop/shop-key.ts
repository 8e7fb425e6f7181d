/** Creates the key of the shop's backups, and splits it across three share sheets. */
import { writeFileSync } from 'node:fs';
import { generateX25519Identity } from 'age-encryption';
import { split } from 'shamir-secret-sharing';
import { DEMO_OPERATOR } from '../../../../contract/demo.ts';
import { SHEETS_NEEDED, type ShopDemo } from '../../../../contract/shop-demo.ts';
import { retireKeyVersion, setCustody, setShareFolder } from '../../../keys/register/custodians.ts';
import { enrollFromShares } from '../../../keys/register/enroll.ts';
import { currentVersion } from '../../../keys/register/register-state.ts';
import type { KeyRegisterHost } from '../../../keys/register/register.ts';
import { verifyKey } from '../../../keys/register/verify.ts';
import { keyFileOf, sheetFileOf, type ShopFolders } from './shop-files.ts';

export type Sheet = ShopDemo['sheets'][number];

const HOLDERS = [
  { name: 'Operations lead', place: 'Office safe' },
  { name: 'Security officer', place: 'Home safe' },
  { name: 'Lead developer', place: 'Home safe' },
];
const BY = DEMO_OPERATOR.name;

const toShares = (sheets: readonly Sheet[]) =>
  sheets.map(({ number, share }) => ({ label: `sheet ${number}`, bytes: Buffer.from(share) }));

export async function createShopKey(host: KeyRegisterHost, folders: ShopFolders): Promise<Sheet[]> {
  const identity = await generateX25519Identity();
  writeFileSync(keyFileOf(folders), identity, { mode: 0o600 });
  const shares = await split(new TextEncoder().encode(identity), HOLDERS.length, SHEETS_NEEDED);
  const sheets = HOLDERS.map(({ name }, index) => {
    const share = Buffer.from(shares[index] ?? []).toString('hex');
    return { number: index + 1, custodian: name, share, is_used: false };
  });
  await enroll(host, folders.system, sheets);
  setShareFolder(host, folders.system, folders.sheets, BY);
  const ceremony = { trials: [], purpose: 'routine', operator: BY, network: null } as const;
  await verifyKey(host, { ...ceremony, key: folders.system, brought: { shares: toShares(sheets) } });
  return sheets;
}

async function enroll(host: KeyRegisterHost, key: string, sheets: readonly Sheet[]): Promise<void> {
  const known = host.registerState().keys.get(key);
  const earlier = known === undefined ? null : currentVersion(known).version;
  const enrolled = await enrollFromShares(
    host,
    { key, title: 'Backups of the tea shop', by: BY, as: earlier === null ? 'new' : 'rotate' },
    {
      set: { scheme: 'vault', shares: toShares(sheets), threshold: SHEETS_NEEDED },
      total: sheets.length,
      method: 'sha256',
    },
  );
  for (const { x, file } of enrolled.shares) {
    const holder = HOLDERS[sheets.findIndex(({ number }) => file === `sheet ${number}`)];
    if (holder !== undefined) setCustody(host, { key, x }, { custodian: holder.name, place: holder.place }, BY);
  }
  if (earlier !== null) retireKeyVersion(host, key, earlier, 'the demo was started again', BY);
}

/** The run finds the sheet in the folder that the register names. */
export function bringSheet(folders: ShopFolders, { number, share }: Sheet): void {
  writeFileSync(sheetFileOf(folders, number), share, { mode: 0o600 });
}
