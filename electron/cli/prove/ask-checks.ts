/** Prompts for the checks that every restore point of a backup must pass. */
import {
  describeCheck,
  formatAmount,
  holdsNow,
  type KnownSecret,
  type ProposedCheck,
} from '../../contract/proposed-check.ts';
import { type BackupProof, ownTables, unitsOf } from '../../contract/prove.ts';
import type { BackupToKeep } from '../../engine/console/runbook-from-proof/try-checks.ts';
import type { Dialog } from './dialog.ts';

/** @param location a table, `TABLE.COLUMN` or a file path */
export function backupWith<T extends { proof: BackupProof }>(backups: readonly T[], place: string): T | undefined {
  const has = ({ proof }: T): boolean =>
    ownTables(proof).some(({ name }) => place === name || place.startsWith(`${name}.`) || place.startsWith(`${name}/`));
  return backups.find(has) ?? backups.find(({ proof }) => unitsOf(proof.backup).item === 'file') ?? backups[0];
}

export async function askChecks(dialog: Dialog, proposed: readonly BackupToKeep[]): Promise<BackupToKeep[]> {
  const backups: BackupToKeep[] = [];
  for (const backup of proposed) backups.push({ ...backup, checks: await askLimits(dialog, backup) });
  const secret = await askKnownSecret(dialog);
  const holder = secret && backupWith(backups, secret.place);
  return backups.map((backup) => ({ ...backup, knownSecret: backup === holder ? secret : undefined }));
}

async function askLimits(dialog: Dialog, backup: BackupToKeep): Promise<readonly ProposedCheck[]> {
  // The maximum backup age is set by the RPO prompt instead.
  for (let checks = backup.checks.filter(({ kind }) => kind !== 'copy-age'); ;) {
    dialog.say(`\nWhat must hold for every copy of ${backup.proof.backup.name}:`);
    for (const [index, check] of checks.entries())
      dialog.say(
        `${String(index + 1).padStart(3)} [${check.ticked ? 'x' : ' '}] ${describeCheck(check)} (${holdsNow(check) ? '' : 'fails '}now: ${formatAmount(check.found, check.unit)})`,
      );
    const answer = await dialog.ask(
      'Enter keeps these. 2 ticks or unticks line 2. 1=500 sets the limit of line 1; write an age as 3d: ',
    );
    if (answer === '') return checks;
    for (const word of answer.replace(/\s*=\s*/gu, '=').split(/,?\s+/u)) {
      const changed = applyChange(checks, word);
      if (changed === null) dialog.say(`"${word}" was not understood. Write an age with its unit: 12h or 3d.`);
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
    'Optional: every copy can be checked for a value that you know, or for a secret that your application’s key must open.',
  );
  const place = await dialog.ask('Where is it? TABLE.COLUMN, or a file in the backup (Enter to skip): ');
  if (place === '') return undefined;
  const keyFile = await dialog.ask('File of the key that opens it (Enter if it is not encrypted): ');
  if (keyFile === '')
    return { place, value: (await dialog.ask('The value (it is written into the system file): ')) || undefined };
  return {
    place,
    key_file: dialog.session.typedPath(keyFile),
    value: (await dialog.askHidden('What it must open to (not shown, not saved; Enter for any): ')) || undefined,
  };
}
