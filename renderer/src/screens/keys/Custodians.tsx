/**
 * Lists each share's custodian, location and last verification, and shows whether the available shares form a quorum.
 */
import type { ReactNode } from 'react';
import {
  type KeyVersionView,
  type QuorumView,
  type ShareRow,
  usesBags,
} from '../../../../electron/contract/key-register.ts';
import { MoreMenu, type MoreItem } from '../../components/MoreMenu.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useNow } from '../../use-now.ts';
import { capitalize } from '../../../../electron/contract/wording.ts';
import { CUSTODIANS, describeQuorum, formatCeremonyDueDate, isOverdue, shareStatusLabel } from './texts.ts';

export type ShareAction = 'custody' | 'away' | 'back' | 'card' | 'left' | 'lost';

/** Draws one bar per share (filled if available, outlined if not), with a divider at the threshold. */
function Bars({ quorum, shares }: { quorum: QuorumView; shares: readonly ShareRow[] }) {
  const reachable = shares.filter(({ x }) => quorum.reachable.includes(x)).length;
  return (
    <span className="quorum" aria-hidden="true">
      {shares.map(({ x }, index) => (
        <span key={x} className="pair">
          {index === quorum.threshold && <b />}
          <i className={index < reachable ? '' : 'no'} />
        </span>
      ))}
    </span>
  );
}

/**
 * Shows the current bag and the seal state from the last inspection. A different bag number means that the share was
 * resealed at that inspection.
 */
function Bag({ share }: { share: ShareRow }) {
  const bag = share.custody?.bag ?? share.seen?.bag ?? null;
  if (bag === null && share.seen === null) return <span className="t3">{CUSTODIANS.notRecorded}</span>;
  if (bag !== null && share.seen !== null && share.seen.bag !== bag) return CUSTODIANS.sealedAgain(bag);
  return CUSTODIANS.bag(bag, share.seen?.seal);
}

function Due({ share, now }: { share: ShareRow; now: number }) {
  if (share.next_due === null) return <span className="t3">{CUSTODIANS.none}</span>;
  return (
    <span className={isOverdue(share.next_due, now) ? 'tx c-amber' : undefined}>
      {formatCeremonyDueDate(share.next_due, now)}
    </span>
  );
}

function menuItemsOf(share: ShareRow, act: (action: ShareAction) => void): MoreItem[] {
  const item = (id: ShareAction, label: string, danger = false): MoreItem => ({
    id,
    label,
    danger,
    run: () => act(id),
  });
  const card = item('card', CUSTODIANS.printCustodianCard);
  const lost = share.state === 'lost' ? [] : [item('lost', CUSTODIANS.markLost, true)];
  if (share.custody === null) return [item('custody', CUSTODIANS.assignCustodian), card, ...lost];
  return [
    item('custody', CUSTODIANS.changeCustodian),
    share.away ? item('back', CUSTODIANS.markBack) : item('away', CUSTODIANS.markAway),
    card,
    ...lost,
    ...(share.revoked ? [] : [item('left', CUSTODIANS.revokeCustodian, true)]),
  ];
}

export function Custodians({
  version,
  onAction,
  children,
}: {
  version: KeyVersionView;
  onAction(action: ShareAction, share: ShareRow): void;
  /** An action for the card's header. */
  children: ReactNode;
}) {
  const now = useNow();
  if (version.shares.length === 0) return null;
  const hasBags = usesBags(version.shares);
  return (
    <section className="card scroll-x" aria-label={CUSTODIANS.label(version.version)}>
      <header>
        <h2 className="nw">{CUSTODIANS.title(version.version)}</h2>
        <Bars quorum={version.quorum} shares={version.shares} />
        <span
          className={`s12 ${version.quorum.state === 'good' ? 't2' : `med tx c-${version.quorum.state === 'bad' ? 'red' : 'amber'}`}`}
        >
          {describeQuorum(version.quorum)}
        </span>
        {version.words !== null && (
          <span className="end s12 t3 words nw" title={CUSTODIANS.checkWordsHint(version.words)}>
            {CUSTODIANS.checkWords(version.words.split(/[\s-]+/u, 4).join('-'))}
          </span>
        )}
        {children}
      </header>
      <Table className="cust" columns={CUSTODIANS.columns(hasBags)}>
        {version.shares.map((share) => (
          <tr key={share.x}>
            <td className="num">{share.slot.replace(/^share /u, '')}</td>
            <td>
              {share.custody === null ? (
                <span className="t3">{CUSTODIANS.notAssigned}</span>
              ) : (
                <>
                  <span className="med">{share.custody.custodian}</span>
                  {share.custody.role !== null && <span className="t3">, {share.custody.role}</span>}
                </>
              )}
              {share.away && <span className="tag away">{CUSTODIANS.away}</span>}
              {share.file !== undefined && version.sheets === undefined && (
                <div className="s12 t3 anywhere">{CUSTODIANS.file(share.file)}</div>
              )}
            </td>
            <td className="t2">
              {(share.custody?.place ?? '') || (
                <button type="button" className="plain link" onClick={() => onAction('custody', share)}>
                  {CUSTODIANS.addLocation}
                </button>
              )}
            </td>
            {hasBags && (
              <td className="t2">
                <Bag share={share} />
              </td>
            )}
            <td>
              <StatusWord state={shareStatusLabel(share, now)} />
            </td>
            <td className="num tn nw">
              <Due share={share} now={now} />
            </td>
            <td className="num">
              <MoreMenu
                below
                label={capitalize(share.slot)}
                items={menuItemsOf(share, (action) => onAction(action, share))}
              />
            </td>
          </tr>
        ))}
      </Table>
      <p className="body s12 t3">
        {CUSTODIANS.explanation} {version.shares.some(({ x }) => x > version.total) && CUSTODIANS.randomNumbers}
      </p>
    </section>
  );
}
