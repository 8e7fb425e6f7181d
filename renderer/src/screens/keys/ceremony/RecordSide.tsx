/** The side panel with the details recorded so far: participants, bag, share and deviations. */
import { SideSection, Pairs, SideList } from '../../../components/SideSection.tsx';
import type { CeremonyShare, CeremonyView } from '../../../../../electron/contract/key-register.ts';
import { SHARE_FORMAT_LABELS, isWholeKeyFormat } from '../../../../../electron/contract/recovery-keys.ts';
import { formatUtcTime, capitalize } from '../../../../../electron/contract/wording.ts';
import { Glyph } from '../../../components/Glyph.tsx';
import { textOr } from '../../../components/StatusLabels.tsx';
import { useQuery } from '../../../engine-context.ts';
import { useNow } from '../../../use-now.ts';
import { formatShortDay } from '../../../wording.ts';
import { SEAL_WORD } from '../texts.ts';
import { RECORD_SIDE } from './texts.ts';

function Here({ ceremony, share }: { ceremony: CeremonyView; share: CeremonyShare | null }) {
  const people = useQuery('people.list', {});
  const operator = people.result?.people.find(({ id }) => id === ceremony.operator)?.name ?? ceremony.operator;
  if (operator === null && share?.custody == null && ceremony.witnesses.length === 0) return null;
  const present = (name: string | null, role: string, key = role) =>
    name !== null && (
      <li key={key}>
        <Glyph shape="confirmed" tone="green" />
        <span>{name}</span>
        <span className="end">{role}</span>
      </li>
    );
  return (
    <SideSection title={RECORD_SIDE.present}>
      <ul>
        {present(share?.custody?.custodian ?? null, RECORD_SIDE.custodian)}
        {present(operator, RECORD_SIDE.operator)}
        {ceremony.witnesses.map(({ id, name }) => present(name, RECORD_SIDE.witness, id))}
      </ul>
      {ceremony.witnesses_needed > 0 && <p className="s12 t3 gap-top">{RECORD_SIDE.dualControl}</p>}
    </SideSection>
  );
}

function Bag({ share: { custody, bag_found, seal, photo, out_at, new_bag, new_seal } }: { share: CeremonyShare }) {
  const sealState = seal === null ? null : RECORD_SIDE.sealState(SEAL_WORD[seal], photo !== null);
  const expected = custody?.bag ?? null;
  const isOther = bag_found !== null && expected !== null && bag_found !== expected;
  const opened = out_at === null ? null : RECORD_SIDE.openedAt(formatUtcTime(out_at));
  const newBag = new_bag === null ? null : RECORD_SIDE.newBagNumber(new_bag, new_seal);
  return (
    <SideSection title={RECORD_SIDE.bag}>
      {isOther && <p className="tx c-amber">{RECORD_SIDE.otherBag}</p>}
      <Pairs
        rows={[
          [RECORD_SIDE.registered, textOr(expected, RECORD_SIDE.noNumber)],
          [RECORD_SIDE.found, textOr(bag_found, RECORD_SIDE.noBag(seal === null))],
          [RECORD_SIDE.seal, textOr(sealState, RECORD_SIDE.askedFirst)],
          [RECORD_SIDE.opened, textOr(opened, RECORD_SIDE.notYet)],
          [RECORD_SIDE.newBag, textOr(newBag, RECORD_SIDE.askedLast)],
        ]}
      />
    </SideSection>
  );
}

export function RecordSide({ ceremony, share }: { ceremony: CeremonyView; share: CeremonyShare | null }) {
  const now = useNow();
  const whole = isWholeKeyFormat(ceremony.scheme);
  const last = share?.last == null ? null : RECORD_SIDE.lastResult(formatShortDay(share.last.at, now), share.last.ok);
  const written = ceremony.encodings
    .filter((encoding) => !SHARE_FORMAT_LABELS[ceremony.scheme].includes(encoding))
    .join(' or ');
  return (
    <aside className="side" tabIndex={0} aria-label={RECORD_SIDE.record}>
      <Here ceremony={ceremony} share={share} />
      {share !== null && ceremony.uses_bags && <Bag share={share} />}
      {share !== null && (
        <SideSection title={RECORD_SIDE.heading(whole)}>
          <dl className="kv">
            {!whole && (
              <>
                <dt>{RECORD_SIDE.number}</dt>
                <dd>{RECORD_SIDE.shareNumber(capitalize(share.slot), ceremony.total, ceremony.threshold)}</dd>
              </>
            )}
            <dt>{RECORD_SIDE.format}</dt>
            <dd>{[SHARE_FORMAT_LABELS[ceremony.scheme], written].filter((part) => part !== '').join(', ')}</dd>
            <dt>{RECORD_SIDE.lastCheck}</dt>
            <dd>{textOr(last, RECORD_SIDE.never)}</dd>
            <dt>{RECORD_SIDE.nextDue}</dt>
            <dd>{textOr(share.next_due === null ? null : formatShortDay(share.next_due, now), RECORD_SIDE.none)}</dd>
          </dl>
        </SideSection>
      )}
      {whole && (
        <SideSection title={RECORD_SIDE.keepItSafe}>
          <p className="t2">{RECORD_SIDE.keyWarning}</p>
        </SideSection>
      )}
      {ceremony.goal !== 'L1' && !whole && (
        <SideSection title={RECORD_SIDE.quorum}>
          <p className="t2">{RECORD_SIDE.entered(ceremony.entered, ceremony.threshold)}</p>
        </SideSection>
      )}
      <SideList title={RECORD_SIDE.deviations}>
        {ceremony.deviations.map((text) => (
          <li key={text}>
            <Glyph tone="amber" />
            <span>{text}</span>
          </li>
        ))}
      </SideList>
      {share !== null && share.result !== 'match' && (
        <SideSection title={RECORD_SIDE.mismatch(whole)}>
          <p className="t2">{whole ? RECORD_SIDE.keyMismatch : RECORD_SIDE.shareMismatch(ceremony.threshold)}</p>
        </SideSection>
      )}
    </aside>
  );
}
