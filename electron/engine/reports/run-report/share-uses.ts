/** Finds out for a report where key shares were used: to open the kit, in the runs, or to read a secret. */
import type { IncidentFacts } from '../../../contract/incident-summary.ts';
import { describeVaultSecret } from '../../../contract/vault.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { readRegister, readVerificationRecord } from '../../keys/register/register.ts';
import { KIT_OPENED } from '../../runbooks/kit/kit-events.ts';
import { KIT_IMPORTED } from '../../runbooks/kit/kit-state.ts';

type Reader = Pick<JournalReader, 'events' | 'blobs'>;
type ShareUse = NonNullable<IncidentFacts['share_uses']>[number];

export interface KitOpening {
  number: number;
  at: string;
  by: string;
  /** Missing if the key was given as a file, or was on the laptop already. */
  verification: string | undefined;
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : '');

/** Returns how the kit was opened that was in place at that time. An opening with shares counts first. */
export function findKitOpening(reader: Reader, until: string): KitOpening | undefined {
  let openings: KitOpening[] = [];
  let verification: string | undefined;
  for (const { type, data, wall } of reader.events({ types: [KIT_IMPORTED, KIT_OPENED, 'escrow.verified'] })) {
    if (wall > until) break;
    if (type === KIT_OPENED)
      openings.push({ number: Number(data['number']), at: wall, by: textOf(data['by']), verification });
    if (type === KIT_IMPORTED) openings = [];
    verification = data['purpose'] === 'transfer' && data['quorum'] === true ? textOf(data['id']) : undefined;
  }
  return openings.findLast((one) => one.verification !== undefined) ?? openings.at(-1);
}

export function listShareUses(reader: Reader, runs: readonly string[], from: string, until: string): ShareUse[] {
  const register = readRegister(reader);
  const holdersOf = (id: string | undefined): string[] => {
    if (id === undefined) return [];
    const { shares, total } = readVerificationRecord(register, reader, id);
    const matching = shares.filter(({ result }) => result === 'match');
    return total === 1
      ? ['the sealed copy']
      : matching.map(({ custody, slot, label }) =>
          custody === null ? (slot ?? label) : `${custody.custodian} (${slot ?? label})`,
        );
  };
  const kit = findKitOpening(reader, until);
  const obtained = register.obtained.filter(({ run }) => run !== null && runs.includes(run));
  const firstUses = [...Map.groupBy(obtained, ({ id }) => id).values()].flatMap((same) => same.slice(0, 1));
  const written = [...register.combines.values()].filter(
    ({ at, ended }) => at >= from && at <= until && ended?.ok === true,
  );
  const uses: ShareUse[] = [
    ...(kit === undefined
      ? []
      : [
          {
            use: 'kit',
            what: String(kit.number),
            at: kit.at,
            by: kit.by,
            holders: holdersOf(kit.verification),
          } as const,
        ]),
    ...firstUses.map(({ id, key, at }) => ({ use: 'run', what: key, at, holders: holdersOf(id) }) as const),
    ...written.map(({ id, key, at, by, vault_secret: secret }) => ({
      use: 'file' as const,
      what: secret === undefined ? `key ${key ?? 'without an id'}` : describeVaultSecret(secret),
      at,
      by,
      holders: secret === undefined ? [] : holdersOf(id),
    })),
  ];
  return uses.toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at));
}
