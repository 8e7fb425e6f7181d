import type { SystemRow } from '../../../../electron/contract/home.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button } from '../../components/Buttons.tsx';
import { MoreMenu } from '../../components/MoreMenu.tsx';
import { SYSTEM } from './texts.ts';

/** Opens the start form for the system's runbook. If the system has several runbooks, the user selects one. */
export function RecoverButton({ row, titles }: { row: SystemRow; titles: readonly { id: string; title: string }[] }) {
  const { start } = useNavigation();
  const recover = (runbook: string | null): void => start({ runbook, mode: 'live' });
  if (row.verdict === 'down' && row.is_left_down !== true) return null;
  if (row.runbooks.length < 2) return <Button onPress={() => recover(row.main_runbook)}>{SYSTEM.recover}</Button>;
  const items = row.runbooks.map((id) => ({
    id,
    label: titles.find((one) => one.id === id)?.title ?? id,
    run: () => recover(id),
  }));
  return <MoreMenu below label={SYSTEM.recover} items={items} />;
}
