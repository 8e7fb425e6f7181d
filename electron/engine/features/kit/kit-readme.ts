/** The note for someone who finds a kit and does not have Blackstart. It is ASCII, for any viewer. */
import { storedName } from '../../backups/sources/kit/copy-index.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import type { KitContents } from '../../runbooks/kit/kit-contents.ts';
import { KIT_PATHS, plainDataPath } from '../../runbooks/kit/kit-layout.ts';
import { installScript } from '../../data-folder/installation/first-install.ts';
import { startCommand } from '../recovery-script/script/site-scripts.ts';
import type { KitDraft } from './kit-draft.ts';

interface ReadmeFacts extends Pick<KitContents, 'recipient' | 'opened_by' | 'systems' | 'backups' | 'scripts'> {
  kit: string;
  packedAt: string;
  withProgram: boolean;
  replacements: readonly string[];
  jumpHosts: readonly string[];
}

const RUNBOOK_DATA = [
  `The files in ${KIT_PATHS.runbookData}/ are the backups that belong in the same folders of ${KIT_PATHS.addedRunbooks}/.`,
  'The scripts decrypt them. To do that yourself, run: age -d -i KEY_FILE FILE.age > FILE',
];

/** Call this after the recovery plan has been added. A README of the user's own is kept. */
export function addReadme(draft: KitDraft, facts: ReadmeFacts): void {
  const path = draft.isTakenByUser(KIT_PATHS.readme) ? KIT_PATHS.secondReadme : KIT_PATHS.readme;
  const paragraphs = [
    ['BLACKSTART RECOVERY KIT', `Packed on ${facts.packedAt.slice(0, 10)} (UTC). Use a newer kit if there is one.`],
    [
      'This folder has the runbooks, configuration and keys for recovering these systems from their backups:',
      ...(facts.systems.length === 0 ? ['  (none)'] : facts.systems.map(({ system }) => `  ${system}`)),
    ],
    describeKey(facts),
    ...(facts.replacements.length === 0 ? [] : [['SERVERS TO ORDER', ...facts.replacements]]),
    ...(facts.jumpHosts.length === 0 ? [] : [['ROUTE TO THE BACKUPS', ...facts.jumpHosts]]),
    ['WITH BLACKSTART', ...describeSetup(facts)],
    ['WITHOUT BLACKSTART', ...describeManualUse(facts, draft.written.has(KIT_PATHS.plan))],
    ...describeBackups(facts),
    ...(draft.paths.some((one) => plainDataPath(one) !== null) ? [RUNBOOK_DATA] : []),
    [
      'MANIFEST lists the SHA-256 of every file, and is signed. Do not change or add files.',
      'Get the device key fingerprint, twelve words, from a share sheet or a colleague, not from this drive.',
    ],
  ];
  draft.written.set(path, `${paragraphs.map((lines) => lines.join('\n')).join('\n\n')}\n`);
}

function describeKey({ recipient, opened_by: key }: ReadmeFacts): string[] {
  if (recipient === null) return ['Nothing in it is encrypted.'];
  const needed =
    key === null
      ? 'the snapshot key, which had no share sheets when the kit was packed'
      : `${key.total === 1 ? 'the sealed copy' : `${key.threshold} of the ${key.total} shares`} of the key "${key.key}"`;
  return ['Its secrets, images and backups are encrypted with age.', `To decrypt them, you need ${needed}.`];
}

function describeSetup({ kit, withProgram }: ReadmeFacts): string[] {
  // An earlier pack may have added Blackstart for another platform.
  const present = namesInFolder(kit).filter((name) => /^install-[a-z]+\.(?:sh|cmd)$/u.test(name));
  const scripts = [...new Set([...present, ...(withProgram ? [installScript(process.platform, '', '').name] : [])])];
  return [
    'If it is installed, choose "Recover from a kit", or run: blackstart kit setup THIS_FOLDER',
    ...(scripts.length === 0
      ? ['This kit does not include Blackstart itself.']
      : [
          'Otherwise, install it from this folder. This needs no network:',
          ...scripts.toSorted().map((name) => `  ${name.endsWith('.sh') ? 'sh ' : ''}${name}`),
        ]),
  ];
}

function describeManualUse({ scripts }: ReadmeFacts, hasPlan: boolean): string[] {
  return [
    hasPlan
      ? `Open ${KIT_PATHS.plan} in a browser. It lists the key custodians and the contacts.`
      : `This kit has no recovery plan. Use a printed one, or read the runbooks in ${KIT_PATHS.addedRunbooks}/.`,
    'Compare the SHA-256 of a script with the printed plan, and then run it on a Linux computer:',
    ...scripts.map(({ file, systems }) => `  ${startCommand(file)}   # ${systems.join(', ')}`),
    'It asks for the key, can be resumed, and removes the key and all decrypted files when it ends.',
    `Stock programs that could be packed, such as age and ssss-combine, are in ${KIT_PATHS.tools}/PLATFORM/bin/.`,
  ];
}

function describeBackups({ backups }: ReadmeFacts): string[][] {
  if (backups.length === 0) return [];
  const list = backups.map(
    ({ system, backup, made_at, path }) => `  ${system}, ${backup}, ${made_at.slice(0, 16)}Z: ${storedName(path)}`,
  );
  return [
    ['BACKUPS ON THIS DRIVE', ...list],
    [
      'The scripts offer these copies. To only decrypt them, run a script with --backups.',
      'In a folder that ends in .age, each file is encrypted separately with age.',
    ],
  ];
}
