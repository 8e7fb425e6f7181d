/** The samples that a key was tried on, and what is not here to try it on. */
import type { CeremonyView } from '../../../../../electron/contract/escrow-register.ts';
import { Glyph } from '../../../components/Glyph.tsx';
import { StatusWord } from '../../../components/StatusLabels.tsx';
import { escapeInvisible } from '../../../escape-invisible.ts';
import { WEAKNESS } from '../texts.ts';
import { FINDINGS, PROOF_LABELS } from './texts.ts';

export function Proofs({ ceremony: { proofs, goal, quorum } }: { ceremony: CeremonyView }) {
  const untried = goal === 'L4' && quorum !== null && quorum.state !== 'none' && proofs.length === 0;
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
      {proofs.map((proof) => (
        <li key={`${proof.set ?? ''} ${proof.which} ${proof.name}`}>
          <span className="grow">
            {escapeInvisible(proof.name)}{' '}
            <span className="t3">
              {FINDINGS.sample(proof.which, proof.set, proof.verdict === 'opens', WEAKNESS[proof.strength])}
            </span>
            {proof.verdict !== 'opens' && <span className="s12 t2 block">{escapeInvisible(proof.detail)}</span>}
          </span>
          <StatusWord state={PROOF_LABELS[proof.verdict]} />
        </li>
      ))}
    </ul>
  );
}
