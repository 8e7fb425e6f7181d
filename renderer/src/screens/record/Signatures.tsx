/** The panel next to a report that shows its signatures, eligible signers and missing audit details. */
import type { ReportStatus } from '../../../../electron/contract/report-signature.ts';
import { Button } from '../../components/Buttons.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { mustEnrolFacilitator, shownRoles, signingNeed } from './signing.ts';
import { REPORT, signingStatus } from './texts.ts';

export type ReportDialog = 'enrol' | 'sign' | 'complete';

interface SignaturesProps {
  status: ReportStatus;
  isTabletop: boolean;
  onDialog(dialog: ReportDialog): void;
}

export function Signatures({ status, isTabletop, onDialog }: SignaturesProps) {
  const need = signingNeed(status);
  const mustEnrol = mustEnrolFacilitator(status, isTabletop);
  // Until the first signature, the screen's primary button offers one of the two actions.
  const offersEnrol = mustEnrol && (need === 'further' || need === null);
  const offersSign = need === 'further' || (need === 'first' && mustEnrol);
  return (
    <>
      <h2 className="label">{REPORT.signed}</h2>
      <ul className="signed">
        {shownRoles(status).map(({ role, title, signed }) => (
          <li key={role}>
            <Glyph
              shape={signed === null ? 'pending' : 'confirmed'}
              tone={signed === null ? 'grey' : 'green'}
              size={16}
            />
            <span>{signed === null ? <span className="t2 nw">{REPORT.notSigned}</span> : signed}</span>
            <span className="end t3 s12">{title}</span>
          </li>
        ))}
      </ul>
      <p className="s13 t2">{signingStatus(status)}</p>
      {status.open.length > 0 && <p className="s13 t2">{REPORT.emptyFields(status.open.length)}</p>}
      {need === 'signer' && <p className="s13 t2">{REPORT.noSigner}</p>}
      {need !== 'signer' && mustEnrol && <p className="s13 t2">{REPORT.facilitatorNotEnrolled}</p>}
      <div className="stack tight">
        {offersEnrol && <Button onPress={() => onDialog('enrol')}>{REPORT.enrolToSign}</Button>}
        {offersSign && <Button onPress={() => onDialog('sign')}>{REPORT.sign}</Button>}
        <Button onPress={() => onDialog('complete')}>{REPORT.completeReport}</Button>
      </div>
    </>
  );
}
