/** The steps that a recovery without Blackstart begins and ends with, once for all systems. */
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { type PrintedStep, printedStep } from './printed-step.ts';

/** The programs of these steps that a Linux system may lack. */
export const SHARED_PROGRAMS: readonly string[] = ['ssss-combine', 'age', 'age-keygen'];

export const MAKE_WORK_FOLDER = 'WORK=$(mktemp -d /var/tmp/recovery.XXXXXX) && cd "$WORK"';
export const MAKE_KEY_FOLDER = 'RAM=$(mktemp -d /dev/shm/keys.XXXXXX) && KEY=$RAM/kit.key';

export interface SharedFacts {
  /** How many share sheets reconstruct the kit's key. It is 1 for a sealed copy, and null if the key is not printed. */
  threshold: number | null;
}

export function firstSteps({ threshold }: SharedFacts): PrintedStep[] {
  return [
    printedStep('Open a shell', {
      text: [
        'Use a Linux computer that can reach the backups and the new servers. Open bash as root, so that restored files keep their owners, and type all commands of this plan into that one shell. Backups are unpacked in a new folder in /var/tmp, so it needs room for twice their size.',
        'After these commands, the shell prints FAILED whenever a command fails. Fix the cause and repeat the command before you continue.',
        'If you lose the shell, repeat these first steps and the stage “Prepare” of your system, and set its other variables again. Then continue where you were.',
      ],
      // The account of a temporary database server could not reach a folder in root's home.
      commands: ['set -o pipefail', "trap 'echo FAILED' ERR", MAKE_WORK_FOLDER],
      variables: [{ name: 'KIT', meaning: 'the absolute path of the recovery kit', example: '/media/usb/kit' }],
    }),
    printedStep("Verify the kit's files", {
      text: ['This detects a corrupt or missing file. It does not verify the signature of the kit.'],
      commands: [`(cd "$KIT" && sed -nE 's/^(.{64})( [^ ]+){3} /\\1  /p' MANIFEST | sha256sum -c --quiet)`],
      expect: 'No output.',
    }),
    printedStep("Install the kit's tools", {
      text: [
        'If the kit has no tools for this computer, install the packages ssss and age instead, and any other program that a later command lacks.',
      ],
      commands: [
        // A USB drive may not keep the permission to execute.
        `cp -R "$KIT"/${KIT_PATHS.tools} . && chmod -R u+x ${KIT_PATHS.tools}`,
        `PATH=$PATH:$(echo "$PWD"/${KIT_PATHS.tools}/linux-*/bin)`,
      ],
    }),
    keyStep(threshold),
  ];
}

function keyStep(threshold: number | null): PrintedStep {
  const isShared = threshold !== null && threshold > 1;
  const typed = 'When cat waits for input, type the key, which starts with AGE-SECRET-KEY. Press Enter, then Ctrl+D.';
  const advice = isShared
    ? `Collect ${threshold} share sheets of the snapshot key. When ssss-combine prompts, type each share on one line: its number, a hyphen, then all its lines (0–9 and a–f). Omit the spaces and the Check column.`
    : threshold === null
      ? `The snapshot key had no share sheets when this plan was made. The kit cannot be opened without that key. ${typed}`
      : `Open the sealed copy of the snapshot key. ${typed}`;
  return printedStep(isShared ? 'Reconstruct the key' : 'Enter the key', {
    text: [advice, 'The key is stored in memory, in the file that KEY names. It decrypts everything else in the kit.'],
    commands: [
      MAKE_KEY_FOLDER,
      ...(isShared
        ? [`ssss-combine -t ${threshold} 2> "$RAM"/combined`, `grep -ao 'AGE-SECRET-KEY.*' "$RAM"/combined > "$KEY"`]
        : ['cat > "$KEY"']),
      `age-keygen -y "$KEY" | cmp - "$KIT"/${KIT_PATHS.recipient} && echo correct`,
    ],
    expect: `correct. Otherwise there is a typo, so repeat this step.${threshold === null ? '' : ' Each sheet explains how to check its lines.'}`,
  });
}

export function lastSteps(): PrintedStep[] {
  return [
    printedStep('Remove the keys and the unpacked backups', {
      text: [
        'Do this when all systems are recovered. If you lost a shell, also remove its folders /dev/shm/keys.* and /var/tmp/recovery.*. Then return the share sheets to their custodians.',
      ],
      commands: ['cd && rm -r --one-file-system "$RAM" "$WORK" && exit'],
    }),
  ];
}
