/** The stock commands that reconstruct the key of a kit, and open its snapshots. */
import type { Snapshot } from '../../../../contract/snapshot.ts';
import type { KitContents } from '../../../runbooks/kit/kit-contents.ts';
import { KIT_PATHS, kitSnapshotPath, LAYERS, STOCK_TOOLS_PATH } from '../../../runbooks/kit/kit-layout.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { listStoredLayers } from '../../../snapshots/store/layer-images.ts';
import { hexOf, SEALED_FILES } from '../../../snapshots/store/paths.ts';
import type { SnapshotStore } from '../../../snapshots/store/store.ts';
import { needsWrapping } from '../pack-snapshots.ts';
import { decrypt, enterNewFolder, KEYS, KIT, KIT_KEY, type StockStep, WORK } from './work-folders.ts';

/** Names on the drive are percent-encoded. */
const DECRYPT_FOLDER = [
  'decrypt_folder() (',
  '  cd "$1" && find . | while IFS= read -r from; do',
  '    to=$2/$(printf %b "${from//%/\\\\x}")',
  `    if [ -d "$from" ]; then mkdir -p "$to"; else age -d -i ${KIT_KEY} < "$from" > "$to"; fi || exit`,
  '  done',
  ')',
];

export function prepareComputer(hasTools: boolean): StockStep {
  const tools = [
    `cp -r ${STOCK_TOOLS_PATH} ${WORK}/tools && chmod -R u+x ${WORK}/tools`,
    `PATH=$PATH:${WORK}/tools/bin`,
  ];
  return {
    text: "Start bash as root in the kit's folder, and create the work folders.",
    commands: [`mkdir -m 700 ${WORK} ${KEYS}`, `ln -s "$PWD" ${KIT}`, ...(hasTools ? tools : []), ...DECRYPT_FOLDER],
  };
}

export function reconstructKey({ opened_by: key }: Pick<KitContents, 'opened_by'>): StockStep[] {
  const compare = {
    text: 'This prints nothing if the key is right.',
    commands: [`age-keygen -y ${KIT_KEY} | cmp - ${KIT}/${KIT_PATHS.recipient}`],
  };
  if (key?.scheme !== 'ssss' || key.total === 1)
    return [{ text: 'Type the key, and press Enter.', commands: [`head -n 1 > ${KIT_KEY}`] }, compare];
  const combine = {
    text: 'Type each share on one line: its number, a hyphen, then its lines without the spaces and the Check column. If your sheets name another quorum, use that after -t.',
    commands: [`ssss-combine -q -t ${key.threshold} 2>&1 | grep -ao 'AGE-SECRET-KEY-1[A-Z0-9]*' > ${KIT_KEY}`],
  };
  return [combine, compare];
}

export const decryptRunbookFiles = (): StockStep => ({
  text: `Decrypt the files that belong beside the runbooks in ${KIT_PATHS.addedRunbooks}/. Their names keep the ending .age.`,
  commands: [`decrypt_folder ${KIT}/${KIT_PATHS.runbookData} ${WORK}/runbook-files`],
});

export const loadImages = (): StockStep => ({
  text: 'Decrypt the container images. snapshot.json has the names that they had in production.',
  commands: [
    `cp -r ${KIT}/${KIT_PATHS.images} ${WORK}/images`,
    `for blob in ${WORK}/images/blobs/sha256/*.age; do age -d -i ${KIT_KEY} "$blob" > "\${blob%.age}" && rm "$blob"; done`,
    `# On the new host: tar -C ${WORK}/images -c . | docker load`,
  ],
});

export function openSnapshot(store: SnapshotStore, snapshot: Snapshot): StockStep {
  const { system, id } = snapshot;
  const folder = kitSnapshotPath(system, id);
  const isWrapped = needsWrapping(store, snapshot);
  const otherKeys = `${KEYS}/other.key`;
  const takeKeys = `${decrypt(KIT_PATHS.snapshotSecrets)} | grep -o 'AGE-SECRET-KEY-1[A-Z0-9]*' > ${otherKeys}`;
  const read = (path: string): string =>
    isWrapped ? `${decrypt(`${path}.age`)} | age -d -i ${otherKeys}` : decrypt(path);
  const layers = attempt(() => listStoredLayers(store.images, snapshot)) ?? [];
  const sealed = layers.filter(({ kind }) => kind !== 'package').map(({ blob }) => `${LAYERS}${hexOf(blob.digest)}`);
  return {
    text: `Open snapshot ${id} of ${system}. The folder "files" gets its config, and values.json its secrets. ${folder}/snapshot.json lists its software and services.`,
    commands: [
      enterNewFolder(`${WORK}/${system}/snapshot`),
      'mkdir files',
      ...(isWrapped ? [takeKeys] : []),
      ...[...sealed, `${folder}/${SEALED_FILES.files}`].map(
        (path) => `${read(path)} | tar -x --numeric-owner -C files`,
      ),
      `${read(`${folder}/${SEALED_FILES.values}`)} > values.json`,
    ],
  };
}

export const removeKeys = (): StockStep => ({
  text: `Finally, remove the keys. Delete ${WORK} once the data is on its new host.`,
  commands: [`rm -r ${KEYS}`],
});
