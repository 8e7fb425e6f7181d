/** Shows the progress of the ceremony for each custodian. */
import type { CeremonyShare, CeremonyView } from '../../../../../electron/contract/key-register.ts';
import { Glyph } from '../../../components/Glyph.tsx';
import { StatusIcon } from '../../../components/StatusLabels.tsx';
import { formatHourMinute } from '../../../wording.ts';
import { isWholeKeyFormat } from '../../../../../electron/contract/recovery-keys.ts';
import { isBagInOrder, stagesOf, takesAnySheet, type CeremonyPosition, type ShareStage } from './stages.ts';
import { ENTRY } from './entry-texts.ts';
import { CEREMONY, ceremonyShareLabel, holderName } from './texts.ts';

interface TrackProps {
  ceremony: CeremonyView;
  isSigned: boolean;
  place: CeremonyPosition;
  stage: ShareStage | null;
  typed: number | null;
  onGo(place: CeremonyPosition): void;
}

function Stages({
  stage,
  typed,
  ceremony,
  share,
}: {
  stage: ShareStage;
  typed: number | null;
  ceremony: CeremonyView;
  share: CeremonyShare;
}) {
  const stages = stagesOf(isWholeKeyFormat(ceremony.scheme), ceremony.uses_bags);
  const at = stages.findIndex((one) => one.stage === stage);
  const unit = ENTRY.unit(ceremony.scheme === 'slip39');
  const total = ceremony.share_characters;
  return (
    <ol className="substeps">
      {stages.map((one, index) => (
        <li
          key={one.stage}
          className={`step${index < at ? ' done' : index === at ? ' cur c-amber' : ''}`}
          aria-current={index === at ? 'step' : undefined}
        >
          <ShareStageMark stage={one.stage} share={share} done={index < at} here={index === at} />
          <span className="no">{index + 1}</span>
          <span>{one.word}</span>
          <span />
          {index === at && one.stage === 'share' && ceremony.sheets === undefined && (
            <span className="under tn">
              {typed === null
                ? CEREMONY.readFromFile
                : typed === 0
                  ? CEREMONY.nothingEnteredYet
                  : total === null || typed > total
                    ? `${typed} ${unit}`
                    : CEREMONY.typed(typed, total, unit)}
            </span>
          )}
        </li>
      ))}
    </ol>
  );
}

function noteOf(share: CeremonyShare): string {
  if (share.in_at !== null) return formatHourMinute(share.in_at);
  if (share.out_at !== null) return CEREMONY.open;
  return share.state === 'waiting' && share.gone !== undefined ? ceremonyShareLabel(share).word : '';
}

export function CeremonyProgress({ ceremony, isSigned, place, stage, typed, onGo }: TrackProps) {
  const over = ceremony.state === 'signing' || ceremony.state === 'finished';
  const atEnd = place.kind === 'end';
  const isFinished = ceremony.state === 'finished';
  return (
    <nav className="track" aria-label={CEREMONY.stepsOfCeremony}>
      <div className="phase">
        {CEREMONY.heading(isWholeKeyFormat(ceremony.scheme))}
        <span className="end tn">{CEREMONY.progress(ceremony.shares)}</span>
      </div>
      {ceremony.shares.map((share) => {
        const state = ceremonyShareLabel(share);
        const here = place.kind === 'share' && place.x === share.x;
        return (
          <div key={share.x} className={here ? 'holder-of here' : 'holder-of'}>
            <button
              type="button"
              className="step"
              aria-current={here ? 'true' : undefined}
              disabled={over || takesAnySheet(ceremony)}
              onClick={() => onGo({ kind: 'share', x: share.x })}
            >
              <StatusIcon state={state} />
              <span className="no">{isWholeKeyFormat(ceremony.scheme) ? '' : share.slot.replace(/^share /u, '')}</span>
              <span className="cut" title={share.custody?.custodian}>
                {holderName(share)}
              </span>
              <span className="tm">{noteOf(share)}</span>
            </button>
            {here && stage !== null && stage !== 'over' && (
              <Stages stage={stage} typed={typed} ceremony={ceremony} share={share} />
            )}
          </div>
        );
      })}
      <div className="phase">{CEREMONY.finish}</div>
      {ceremony.goal !== 'L1' && !isWholeKeyFormat(ceremony.scheme) && (
        <End
          word={CEREMONY.rebuildKey}
          done={ceremony.quorum !== null}
          here={atEnd && ceremony.state === 'open'}
          onGo={over ? null : () => onGo({ kind: 'end' })}
        />
      )}
      <End
        word={CEREMONY.writeRecord}
        done={over}
        here={atEnd && (ceremony.state === 'proven' || (ceremony.goal === 'L1' && ceremony.state === 'open'))}
        onGo={over ? null : () => onGo({ kind: 'end' })}
      />
      <End
        word={isFinished && !isSigned ? CEREMONY.notSigned : CEREMONY.sign}
        done={isFinished && isSigned}
        here={ceremony.state === 'signing'}
        onGo={null}
      />
    </nav>
  );
}

function End({ word, done, here, onGo }: { word: string; done: boolean; here: boolean; onGo: (() => void) | null }) {
  return (
    <button
      type="button"
      className={`step${here ? ' cur c-amber' : done ? ' done' : ''}`}
      aria-current={here ? 'step' : undefined}
      disabled={onGo === null}
      onClick={() => onGo?.()}
    >
      <StageMark done={done} here={here} />
      <span className="no" />
      <span>{word}</span>
      <span />
    </button>
  );
}

function ShareStageMark({
  stage,
  share,
  done,
  here,
}: {
  stage: ShareStage;
  share: CeremonyShare;
  done: boolean;
  here: boolean;
}) {
  if (stage === 'verdict' && (done || here)) return <StatusIcon state={ceremonyShareLabel(share)} />;
  if (stage === 'seal' && done && !isBagInOrder(share)) return <StatusIcon state={CEREMONY.bagNotInOrder} />;
  return <StageMark done={done} here={here} />;
}

function StageMark({ done, here }: { done: boolean; here: boolean }) {
  return done ? <Glyph shape="confirmed" tone="green" /> : <Glyph tone={here ? 'amber' : 'grey'} />;
}
