/** Shows a ceremony's results for each share and for the key, with a one-sentence summary. */
import type { CeremonyView } from '../../../../../electron/contract/escrow-register.ts';
import { capitalize } from '../../../../../electron/contract/wording.ts';
import { StatusWord } from '../../../components/StatusLabels.tsx';
import { isWholeKeyFormat } from '../../../../../electron/contract/escrow.ts';
import { RestoreTester } from './Proofs.tsx';
import { failedShares } from './stages.ts';
import { FINDINGS, ceremonyShareLabel, holderName } from './texts.ts';

export function ShareResults({ ceremony }: { ceremony: CeremonyView }) {
  return (
    <ul className="shares-list">
      {ceremony.shares.map((share) => (
        <li key={share.x}>
          {!isWholeKeyFormat(ceremony.scheme) && <span className="no tn">{share.slot.replace(/^share /u, '')}</span>}
          <span className="grow">{holderName(share)}</span>
          <StatusWord state={ceremonyShareLabel(share)} />
        </li>
      ))}
    </ul>
  );
}

export function CeremonyFindings({ ceremony }: { ceremony: CeremonyView }) {
  const { quorum } = ceremony;
  const failed = failedShares(ceremony);
  const agreement = ceremony.agreement?.state === 'cannot-tell' ? null : ceremony.agreement;
  return (
    <>
      {quorum !== null && quorum.state !== 'match' && <p className="s13 t2">{quorum.detail}</p>}
      {failed.map((share) => (
        <p key={share.x} className="s13 with-state">
          <StatusWord state={ceremonyShareLabel(share)} />{' '}
          <span className="t1">
            {capitalize(share.slot)}
            {share.custody === null ? '' : `, ${share.custody.custodian}`}: {share.detail ?? ''}
          </span>
        </p>
      ))}
      {failed.some(({ result }) => result !== 'no-commitment') && (
        <p className="s13 med">{FINDINGS.whatToDo(isWholeKeyFormat(ceremony.scheme))}</p>
      )}
      {agreement !== null && (
        <p className="s13 with-state">
          <StatusWord state={FINDINGS[agreement.state]} /> <span className="t2">{agreement.detail}</span>
        </p>
      )}
      <RestoreTester ceremony={ceremony} />
    </>
  );
}
