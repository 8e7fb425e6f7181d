/** The escrow setup wizard: key, custodians, printing and read-back. The read-back can be completed later. */
import { useEffect, useState } from 'react';
import { type RecoveryKeyView, findSplitDetails } from '../../../../../electron/contract/key-register.ts';
import type { SharesSetupView, NewKey } from '../../../../../electron/contract/sheet-methods.ts';
import { SNAPSHOT_ESCROW } from '../../../../../electron/contract/snapshot.ts';
import { LoadingPage, Page } from '../../../app/Page.tsx';
import { useNavigation } from '../../../app/navigation.ts';
import type { ScreenProps } from '../../../app/route.ts';
import { useEngine } from '../../../engine-context.ts';
import { useNow } from '../../../use-now.ts';
import { formatDayTime } from '../../../wording.ts';
import { RefusedShare } from '../RefusedShare.tsx';
import { useShareGuard } from '../share-guard.ts';
import { useKeyRegister } from '../use-key-register.ts';
import { ChooseKeyStep } from './ChooseKeyStep.tsx';
import type { MakeStep, WizardState } from './MakeFrame.tsx';
import { type Plan, PlanStep } from './PlanStep.tsx';
import { NewKeyStep, PrintStep } from './PrintStep.tsx';
import { ReadBackStep } from './ReadBackStep.tsx';
import { MAKE } from './texts.ts';
import '../keys.css';
import './make.css';

const NOTHING: SharesSetupView = { chosen: null, draft: null, held: null };

export function CreateSharesScreen({ route }: ScreenProps<'make-escrow'>) {
  const { view, error } = useKeyRegister();
  const { client } = useEngine();
  const guard = useShareGuard();
  // Wipe the key and shares from memory when the user leaves the page.
  useEffect(() => () => void client.call('sheets.forget', {}).catch(() => undefined), [client]);
  if (view === null) return <LoadingPage texts={MAKE} error={error} />;
  return (
    <Page className="escrow make-page">
      <Steps key={`${route.as} ${route.key ?? ''}`} route={route} keys={view.keys} />
      {guard.refused !== null && <RefusedShare looksLike={guard.refused} onClose={guard.clear} />}
    </Page>
  );
}

const NEW_PLAN: Plan = { threshold: 2, total: 3, people: [], locations: [], organisation: '' };

/** A key that was not split yet starts from the default numbers, but keeps its custodian. */
function firstPlan(before: RecoveryKeyView | null): Plan {
  const details = before === null ? null : findSplitDetails(before);
  if (details === null) return NEW_PLAN;
  const total = details.people.length;
  return total === 1 ? { ...details, threshold: NEW_PLAN.threshold, total: NEW_PLAN.total } : { ...details, total };
}

function Steps({ route, keys }: Pick<ScreenProps<'make-escrow'>, 'route'> & { keys: readonly RecoveryKeyView[] }) {
  const { go } = useNavigation();
  const now = useNow();
  const [making, setMaking] = useState(NOTHING);
  const [newKey, setNewKey] = useState<NewKey | null>(null);
  const [asked, setAsked] = useState<MakeStep>(route.key === SNAPSHOT_ESCROW && route.as === 'new' ? 'people' : 'key');
  const id = making.chosen?.key ?? route.key;
  const key = keys.find((one) => one.key === id) ?? null;
  const [plan, setPlan] = useState(() => firstPlan(key));
  const version = key?.versions.find(({ state }) => state === 'current');
  const isForKit = id === SNAPSHOT_ESCROW || key?.opens_kit === true;
  const leave = (): void => go(isForKit ? { screen: 'kit' } : { screen: 'escrow', id: key?.key ?? null });
  if ((route.as === 'finish' || making.draft?.is_enrolled === true) && key !== null && version?.sheets !== undefined) {
    const { threshold, total, sheets } = version;
    const way: WizardState = {
      title: key.title,
      threshold,
      total,
      leave,
      leaveLabel: MAKE.later,
      isForKit,
      printedAt: formatDayTime(making.draft?.printed?.at ?? sheets.printed_at, now),
    };
    if (newKey !== null)
      return <NewKeyStep way={{ ...way, leaveLabel: null }} newKey={newKey} onDone={() => setNewKey(null)} />;
    return <ReadBackStep way={way} view={key} version={version} sheets={sheets} making={making} onMaking={setMaking} />;
  }
  const way: WizardState = {
    ...plan,
    leave,
    leaveLabel: MAKE.cancel,
    printedAt: null,
    isForKit,
    title: making.chosen?.title ?? null,
  };
  const after = (next: MakeStep) => (view: SharesSetupView) => {
    setMaking(view);
    setAsked(next);
  };
  if (asked === 'people')
    return <PlanStep way={way} plan={plan} chosen={making.chosen} onChange={setPlan} onDone={after('print')} />;
  if (asked === 'print')
    return (
      <PrintStep
        way={way}
        making={making}
        onBack={() => setAsked('people')}
        onDone={(enrolled) => {
          setNewKey(enrolled.new_key);
          setMaking(enrolled.making);
        }}
      />
    );
  return (
    <ChooseKeyStep way={way} as={route.as === 'finish' ? 'reshare' : route.as} before={key} onDone={after('people')} />
  );
}
