/** The note for someone who finds a kit. It is plain text, for any viewer. */
import type { KitContents } from '../../runbooks/kit/kit-contents.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { startCommand } from '../recovery-plan/scripts-section.ts';
import type { KitDraft } from './kit-draft.ts';
import type { StockStep } from './stock/work-folders.ts';

interface ReadmeFacts extends Pick<KitContents, 'recipient' | 'opened_by' | 'systems' | 'backups' | 'scripts'> {
  packedAt: string;
  /** The scripts that install Blackstart. An earlier pack may have added it for another platform. */
  installers: readonly string[];
  replacements: readonly string[];
  jumpHosts: readonly string[];
  stock: readonly StockStep[];
}

/** Call this after the recovery plan has been added. A README of the user's own is kept. */
export function addReadme(draft: KitDraft, facts: ReadmeFacts): void {
  const path = draft.isTakenByUser(KIT_PATHS.readme) ? KIT_PATHS.secondReadme : KIT_PATHS.readme;
  const paragraphs = [
    ['BLACKSTART RECOVERY KIT', `Packed on ${facts.packedAt.slice(0, 10)} (UTC). Use a newer kit if there is one.`],
    [
      'This folder has the runbooks, configuration and keys for recovering these systems from their backups:',
      ...(facts.systems.length === 0 ? ['  (none)'] : facts.systems.map(({ system }) => `  ${system}`)),
      draft.written.has(KIT_PATHS.plan)
        ? `Open ${KIT_PATHS.plan} in a browser. It lists the key custodians and the contacts.`
        : `This kit has no recovery plan. Use a printed one, or read the runbooks in ${KIT_PATHS.addedRunbooks}/.`,
    ],
    describeKey(facts),
    [
      'MANIFEST lists the SHA-256 of every file, and is signed. Do not change or add files.',
      'Get the device key fingerprint, twelve words, from a share sheet or a colleague, not from this drive.',
    ],
    ...section('SERVERS TO ORDER', facts.replacements),
    ...section('ROUTE TO THE BACKUPS', facts.jumpHosts),
    ...section('BACKUPS ON THIS DRIVE', facts.backups.map(describeBackup)),
    ['WITH BLACKSTART', ...describeSetup(facts)],
    [
      'WITHOUT BLACKSTART',
      'These commands use stock programs on Linux. They restore each backup into a folder "restored", but verify nothing',
      `and rebuild no server. The runbooks in ${KIT_PATHS.addedRunbooks}/ say where the data belongs.`,
    ],
    ...facts.stock.map(({ text, commands }, index) => [
      `${index + 1}. ${text}`,
      ...commands.map((line) => `    ${line}`),
    ]),
  ];
  draft.written.set(path, `${paragraphs.map((lines) => lines.join('\n')).join('\n\n')}\n`);
}

const section = (heading: string, lines: readonly string[]): string[][] =>
  lines.length === 0 ? [] : [[heading, ...lines]];

const describeBackup = ({ system, backup, made_at }: KitContents['backups'][number]): string =>
  `  ${system}, ${backup}, ${made_at.slice(0, 16)}Z`;

function describeKey({ recipient, opened_by: key }: ReadmeFacts): string[] {
  if (recipient === null) return ['Nothing in it is encrypted.'];
  const needed =
    key === null
      ? 'the snapshot key, which had no share sheets when the kit was packed'
      : `${key.total === 1 ? 'the sealed copy' : `${key.threshold} of the ${key.total} shares`} of the key "${key.key}"`;
  return ['Its secrets, images and backups are encrypted with age.', `To decrypt them, you need ${needed}.`];
}

function describeSetup({ installers, scripts }: ReadmeFacts): string[] {
  return [
    'Compare the SHA-256 of a script with the printed plan, and run it in this folder on a Linux computer:',
    ...scripts.map(({ file, systems }) => `  ${startCommand(file)}   # ${systems.join(', ')}`),
    'If Blackstart is installed, you can also choose "Recover from a kit", or run: blackstart kit setup THIS_FOLDER',
    ...(installers.length === 0
      ? ['This kit does not include Blackstart itself, so the scripts need an installed one.']
      : [
          'To install it from this folder, without a network, run:',
          ...installers.toSorted().map((name) => `  ${name.endsWith('.sh') ? 'sh ' : ''}${name}`),
        ]),
  ];
}
