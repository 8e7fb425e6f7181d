/** The runbooks of a system, with its exercise schedule. */
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import type { SystemView } from '../../../../electron/contract/system-view.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button, ScreenLink } from '../../components/Buttons.tsx';
import { Flag } from '../../components/StatusLabels.tsx';
import { SIGNATURE_LABELS } from '../../components/texts.ts';
import { useQuery } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { RUNBOOKS } from '../runbooks/texts.ts';
import type { Editing } from './EditDialog.tsx';
import { CARDS } from './texts.ts';

interface Props {
  view: SystemView;
  /** The system's entries in the list of all runbooks, which identify drafts and examples. */
  listed: readonly RunbookRow[];
  /** Null if the system's files cannot be edited from the app. */
  edit: ((editing: Editing) => void) | null;
  onSign(from: string): void;
}

export function SystemRunbooks({ view: { runbooks, row, drill_every }, listed, edit, onSign }: Props) {
  const { start } = useNavigation();
  const now = useNow();
  const added = useQuery('runbook.added', {}).result?.added ?? [];
  return (
    <section className="card system-runbooks" aria-label={RUNBOOKS.title}>
      <header>
        <h2>{RUNBOOKS.title}</h2>
        <p className="t2 grow">{CARDS.lastTried(row, now)}</p>
        {edit !== null && (
          <Button look="quiet" onPress={() => edit({ kind: 'drill', every: drill_every })}>
            {CARDS.planDrill(drill_every)}
          </Button>
        )}
        <Button look="quiet" to={{ screen: 'runbooks' }}>
          {CARDS.allRunbooks}
        </Button>
      </header>
      <ul>
        {runbooks.map(({ id, title, steps, signature: { state } }) => {
          const { draft, example } = listed.find((one) => one.id === id) ?? {};
          const from = added.find((one) => one.runbooks.some((runbook) => runbook.id === id))?.from;
          const isBuiltIn = example === true && state === 'unsigned';
          return (
            <li key={id} className="row wrap">
              <ScreenLink className="med" to={{ screen: 'runbook', id }}>
                {title}
              </ScreenLink>
              {draft === true && <Flag tone="amber">{RUNBOOKS.draft}</Flag>}
              <span className="t2 grow">
                {CARDS.runbook(steps, isBuiltIn ? RUNBOOKS.cameWithBlackstart : SIGNATURE_LABELS[state].word)}
              </span>
              {from !== undefined && state !== 'signed' && (
                <Button label={CARDS.signNamed(title)} onPress={() => onSign(from)}>
                  {CARDS.sign}
                </Button>
              )}
              <Button label={CARDS.rehearseNamed(title)} onPress={() => start({ runbook: id, mode: 'rehearsal' })}>
                {CARDS.rehearse}
              </Button>
            </li>
          );
        })}
      </ul>
    </section>
  );
}
