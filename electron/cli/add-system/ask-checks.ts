/** Prompts for the checks that every restore point of a backup must pass. */
import {
  describeCheck,
  formatAmount,
  passesNow,
  type KnownSecret,
  type ProposedCheck,
} from '../../contract/proposed-check.ts';
import { type RestoreTest, ownTables, unitsOf } from '../../contract/restore-test.ts';
import type { BackupToKeep } from '../../engine/features/system-plan/try-checks.ts';
import type { Dialog } from '../prove/dialog.ts';

/** @param location a table, `TABLE.COLUMN` or a file path */
export function findBackupContaining<T extends { proof: RestoreTest }>(
  backups: readonly T[],
  place: string,
): T | undefined {
  const has = ({ proof }: T): boolean =>
    ownTables(proof).some(({ name }) => place === name || place.startsWith(`${name}.`) || place.startsWith(`${name}/`));
  return backups.find(has) ?? backups.find(({ proof }) => unitsOf(proof.backup).item === 'file') ?? backups[0];
}

export async function askChecks(dialog: Dialog, proposed: readonly BackupToKeep[]): Promise<BackupToKeep[]> {
  const backups: BackupToKeep[] = [];
  for (const backup of proposed) backups.push({ ...backup, checks: await askLimits(dialog, backup) });
  const secret = await askKnownSecret(dialog);
  const holder = secret && findBackupContaining(backups, secret.place);
  return backups.map((backup) => ({ ...backup, knownSecret: backup === holder ? secret : undefined }));
}

async function askLimits(dialog: Dialog, backup: BackupToKeep): Promise<readonly ProposedCheck[]> {
  // The maximum backup age is set by the RPO prompt instead.
  for (let checks = backup.checks.filter(({ kind }) => kind !== 'copy-age'); ;) {
    dialog.say(`\nChecks for every restore point of ${backup.proof.backup.name}:`);
    for (const [index, check] of checks.entries())
      dialog.say(
        `${String(index + 1).padStart(3)} [${check.ticked ? 'x' : ' '}] ${describeCheck(check)} (${passesNow(check) ? '' : 'failing, '}currently ${formatAmount(check.found, check.unit)})`,
      );
    const answer = await dialog.ask(
      'Type a number to toggle a check, 1=500 or 1=3d to set the limit of check 1, or press Enter to accept: ',
    );
    if (answer === '') return checks;
    for (const word of answer.replace(/\s*=\s*/gu, '=').split(/,?\s+/u)) {
      const changed = applyChange(checks, word);
      if (changed === null) dialog.say(`Invalid input "${word}". An age requires a unit, such as 12h or 3d.`);
      checks = changed ?? checks;
    }
  }
}

function applyChange(checks: readonly ProposedCheck[], word: string): ProposedCheck[] | null {
  const [, line, amount, unit] = /^(\d+)(?:=([1-9][\d,]{0,14})([hd])?)?$/u.exec(word) ?? [];
  const index = Number(line) - 1;
  const check = checks[index];
  if (check === undefined) return null;
  if (amount === undefined) return checks.with(index, { ...check, ticked: !check.ticked });
  if ((check.unit === 'hour') !== (unit !== undefined)) return null;
  return checks.with(index, {
    ...check,
    ticked: true,
    limit: Number(amount.replaceAll(',', '')) * (unit === 'd' ? 24 : 1),
  });
}

async function askKnownSecret(dialog: Dialog): Promise<KnownSecret | undefined> {
  dialog.say(
    'Optional: check every restore point for a canary, either a known value or a secret that your application’s key must decrypt.',
  );
  const place = await dialog.ask('Canary location (TABLE.COLUMN or a file in the backup; Enter to skip): ');
  if (place === '') return undefined;
  const keyFile = await dialog.ask('Decryption key file (Enter if not encrypted): ');
  if (keyFile === '')
    return { place, value: (await dialog.ask('Expected value (saved in the system file): ')) || undefined };
  return {
    place,
    key_file: dialog.session.typedPath(keyFile),
    value: (await dialog.askHidden('Expected plaintext (input hidden, not saved; Enter to accept any): ')) || undefined,
  };
}
