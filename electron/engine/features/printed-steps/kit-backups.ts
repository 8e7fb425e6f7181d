/** The step that makes the backups on a kit's drive readable. The plan and the kit's README print the same commands. */
import { SEALED_SUFFIX } from '../../backups/sources/kit/copy-index.ts';
import type { CopiedBackup } from '../../runbooks/kit/kit-contents.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { type PrintedStep, printedStep } from './printed-step.ts';
import { quote } from './shell-syntax.ts';

export const OPEN_KIT_BACKUPS = "Decrypt the kit's backups";

/** The subshell keeps the operator's shell off the drive. Names on the drive are percent-encoded. */
const DECRYPT = [
  `decrypt_backup() ( cd "$KIT/${KIT_PATHS.backups}/$1${SEALED_SUFFIX}" && find . | while IFS= read -r f; do`,
  String.raw`o=$WORK/$1/$(printf %b "$(echo "$f" | sed 's/%/\\x/g')");`,
  'if [ -d "$f" ]; then mkdir -p "$o"; else age -d -i "$KEY" <"$f" >"$o"; fi || exit; done )',
].join(' ');

/** Only the folders are named, because the files in them change with each new kit. */
export function kitBackupSteps(backups: readonly CopiedBackup[]): PrintedStep[] {
  const folders = [...Map.groupBy(backups, ({ path }) => path.split('/')[1] ?? '')];
  if (folders.length === 0) return [];
  const commands = folders.flatMap(([folder, same]) => {
    const names = same.map(({ system, backup }) => `${backup} of ${system}`).join(', ');
    if (!folder.endsWith(SEALED_SUFFIX))
      return [`# ${names}: use the repository "$KIT"/${KIT_PATHS.backups}/${quote(folder)} as it is.`];
    const name = quote(folder.slice(0, -SEALED_SUFFIX.length));
    return [`# ${names}`, `decrypt_backup ${name} && ls -d "$WORK"/${name}/*`];
  });
  const isAnySealed = folders.some(([folder]) => folder.endsWith(SEALED_SUFFIX));
  return [
    printedStep(OPEN_KIT_BACKUPS, {
      text: [
        'Do this for each backup whose usual location is lost, corrupt or encrypted. Otherwise prefer that location, because it may have newer ones.',
        "In the steps of the system, use the path of the kit's copy instead of the backup's address, and skip any download.",
        'A folder of plain files has become NAME.tar. Unpack it beside that file: mkdir PATH/NAME && tar --numeric-owner -xpf PATH/NAME.tar -C PATH/NAME',
      ],
      commands: isAnySealed ? [DECRYPT, ...commands] : commands,
      expect: isAnySealed ? 'The paths of the decrypted backups. The clean-up removes them.' : null,
    }),
  ];
}
