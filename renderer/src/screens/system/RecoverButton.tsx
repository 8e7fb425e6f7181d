import type { SystemRow } from '../../../../electron/contract/home.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button } from '../../components/Buttons.tsx';
import { MoreMenu } from '../../components/MoreMenu.tsx';
import { SYSTEM } from './texts.ts';
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import { withPairsMerged } from '../start/recovery-pair.ts';
import { PICKER } from '../start/texts.ts';

/** Opens the start form for the system's runbook. If the system has several runbooks, the user selects one. */
export function RecoverButton({ row, runbooks }: { row: SystemRow; runbooks: readonly RunbookRow[] }) {
  const { start } = useNavigation();
  const recover = (runbook: string | null): void => start({ runbook, mode: 'live' });
  if (row.verdict === 'down' && row.is_left_down !== true) return null;
  const items = withPairsMerged(runbooks, PICKER.pairTitle)
    .filter(({ id }) => row.runbooks.includes(id))
    .map(({ id, title }) => ({ id, label: title, run: () => recover(id) }));
  if (items.length < 2) return <Button onPress={() => recover(row.main_runbook)}>{SYSTEM.recover}</Button>;
  return <MoreMenu below label={SYSTEM.recover} items={items} />;
}
