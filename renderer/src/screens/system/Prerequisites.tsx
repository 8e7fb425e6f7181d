/** The five prerequisites of a system, each with its state and its actions. */
import { useContext } from 'react';
import { Prerequisite, PREREQUISITE_LABELS } from '../../../../electron/contract/prerequisites.ts';
import type { SystemView } from '../../../../electron/contract/system-view.ts';
import { NavigationContext } from '../../app/navigation.ts';
import type { Navigation } from '../../app/route.ts';
import { Button } from '../../components/Buttons.tsx';
import { type MoreItem, MoreMenu } from '../../components/MoreMenu.tsx';
import type { Editing } from './EditDialog.tsx';
import { PrerequisiteRow } from './PrerequisiteRow.tsx';
import type { SnapshotPart } from './SnapshotDialog.tsx';
import { PREREQUISITES } from './texts.ts';

export interface PrerequisitesProps {
  view: SystemView;
  isBusy: boolean;
  /** Null if the system's files cannot be edited from the app. */
  edit: ((editing: Editing) => void) | null;
  onCheck(prerequisite: Prerequisite): void;
  onShow(part: SnapshotPart): void;
}

const PARTS = { backups: 'data', keys: null, tls: 'certificates', images: 'images', config: 'files' } as const;

/** The first action gets a button, and the others are in a menu. */
function listActions(
  prerequisite: Prerequisite,
  { view, edit, isBusy, onCheck, onShow }: PrerequisitesProps,
  navigation: Navigation | null,
): MoreItem[] {
  const { row, snapshot, checks, has_system_file: hasFile } = view;
  const part = PARTS[prerequisite];
  const { state } = row.prerequisites[prerequisite];
  const item = (label: string, run: () => void): MoreItem[] => [{ id: label, label, run }];
  const check = checks.some((one) => one.prerequisite === prerequisite)
    ? item(PREREQUISITES.check[prerequisite], () => void (isBusy || onCheck(prerequisite)))
    : [];
  const show = snapshot === null || part === null ? [] : item(PREREQUISITES.show[part], () => onShow(part));
  const looks = prerequisite === 'backups' || state === 'not-checked' ? [...check, ...show] : [...show, ...check];
  if (edit === null || !hasFile) return looks;
  const reason = view.not_needed[prerequisite] ?? '';
  return [
    ...looks,
    ...(prerequisite === 'backups' && row.source !== null
      ? item(PREREQUISITES.addBackup, () => navigation?.go({ screen: 'add-system', source: 'own', name: row.system }))
      : []),
    ...(prerequisite === 'keys' && row.source !== null
      ? item(PREREQUISITES.noMasterKey, () => edit({ kind: 'master-key', reason: view.no_master_key ?? '' }))
      : []),
    ...item(reason === '' ? PREREQUISITES.notNeeded : PREREQUISITES.editReason, () =>
      edit({ kind: 'not-needed', prerequisite, reason }),
    ),
  ];
}

function Row({ prerequisite, ...props }: PrerequisitesProps & { prerequisite: Prerequisite }) {
  const result = props.view.row.prerequisites[prerequisite];
  const [first, ...others] = listActions(prerequisite, props, useContext(NavigationContext));
  const label = PREREQUISITE_LABELS[prerequisite];
  return (
    <PrerequisiteRow prerequisite={prerequisite} result={result}>
      {first !== undefined && (
        <Button label={`${first.label} (${label})`} onPress={first.run}>
          {first.label}
        </Button>
      )}
      <MoreMenu below items={others} />
    </PrerequisiteRow>
  );
}

export function Prerequisites(props: PrerequisitesProps) {
  return (
    <ul className="card prerequisites" aria-label={PREREQUISITES.label}>
      {Prerequisite.options.map((prerequisite) => (
        <Row key={prerequisite} prerequisite={prerequisite} {...props} />
      ))}
    </ul>
  );
}
