/** Lists the links from the key to the backups, the backups that it was tested against, and what could not be tested. */
import { type CeremonyView, listChainSteps } from '../../../../../electron/contract/key-register.ts';
import { Glyph } from '../../../components/Glyph.tsx';
import { StatusWord } from '../../../components/StatusLabels.tsx';
import { WEAKNESS } from '../texts.ts';
import { FINDINGS, LINK_LABELS, EVIDENCE_LABELS } from './texts.ts';
import {
  describeCopy,
  warnOfOldCopies,
  withoutRepeats,
  POSITION_NAMES,
} from '../../../../../electron/contract/tried-backups.ts';
import { useNow } from '../../../use-now.ts';

export function RestoreTester({ ceremony: { proofs, goal, quorum } }: { ceremony: CeremonyView }) {
  const now = useNow();
  const untried = goal === 'L4' && quorum?.state === 'match' && proofs.length === 0;
  if (untried)
    return (
      <p className="s13 st c-amber">
        <Glyph tone="amber" />
        {FINDINGS.noSample}
      </p>
    );
  if (proofs.length === 0) return null;
  return (
    <ul className="shares-list">
      {[...Map.groupBy(listChainSteps(proofs), ({ name }) => name)].map(([name, steps]) => {
        const step = steps.find(({ verdict }) => verdict !== 'opens') ?? steps[0];
        return (
          step && (
            <li key={name}>
              <span className="grow">
                {name}
                {step.verdict !== 'opens' && <span className="s12 t2 block">{step.detail}</span>}
              </span>
              <StatusWord state={LINK_LABELS[step.verdict]} />
            </li>
          )
        );
      })}
      {withoutRepeats(proofs).map((proof) => (
        <li key={`${proof.set ?? ''} ${proof.which} ${proof.name}`}>
          <span className="grow">
            {describeCopy(proof, now)}{' '}
            <span className="t3">
              {FINDINGS.sample(
                POSITION_NAMES[proof.which],
                proof.set,
                proof.verdict === 'opens',
                WEAKNESS[proof.strength],
              )}
            </span>
            {(proof.verdict !== 'opens' || proof.seal !== undefined) && (
              <span className="s12 t2 block">{proof.detail}</span>
            )}
          </span>
          <StatusWord state={EVIDENCE_LABELS[proof.verdict]} />
        </li>
      ))}
      {warnOfOldCopies(proofs, now).map((text) => (
        <li key={text} className="s13 st c-amber">
          <Glyph tone="amber" />
          {text}.
        </li>
      ))}
    </ul>
  );
}
