/** Takes over a run from another laptop. It asks for the operator, a reason and any required acknowledgements. */
import { useState } from 'react';
import type { ImportedRun } from '../../../../electron/contract/audit-log.ts';
import { useNavigation } from '../../app/navigation.ts';
import { takeText, TextArea, TextField } from '../../components/Fields.tsx';
import { FormDialog, firstMissing, filledLines } from '../../components/FormDialog.tsx';
import { useActivePeople } from '../../components/NameField.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { FORM } from '../../components/texts.ts';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { OperatorFields, useOperatorChoice } from '../start/OperatorFields.tsx';
import { TAKE_OVER } from './texts.ts';

/** Parses one `name=value` pair per line. Returns null if any non-blank line is malformed. */
export function parseParamLines(text: string): Record<string, string> | null {
  const pairs = filledLines(text).map((line) => /^([a-z][a-z0-9_]*)\s*=\s*(.*)$/u.exec(line));
  return pairs.some((pair) => pair === null)
    ? null
    : Object.fromEntries(pairs.flatMap((pair) => (pair === null ? [] : [[pair[1] ?? '', pair[2] ?? '']])));
}

export function TakeOverDialog({ imported, onClose }: { imported: ImportedRun; onClose(): void }) {
  const { client } = useEngine();
  const { go } = useNavigation();
  const books = useQuery('runbook.list', {});
  const operators = useActivePeople();
  const operator = useOperatorChoice(operators);
  const [name, setName] = useState('');
  const [reason, setReason] = useState('');
  const [stranger, setStranger] = useState('');
  const [bundled, setBundled] = useState('');
  const [text, setText] = useState('');
  const { summary, run, device, known } = imported;
  const live = summary?.mode === 'live';
  const same = books.result?.runbooks.some(({ sha256 }) => sha256 === summary?.runbook.sha256) ?? true;
  const who = operator.person === '' ? name.trim() : operator.person;
  const params = parseParamLines(text);
  const take = useAction(async () => {
    const passphrase = takeText(operator.passphrase);
    operator.setPresent(false);
    const taken = await client.call('run.takeover', {
      run,
      operator: who,
      reason,
      ...(passphrase === '' ? {} : { passphrase }),
      ...(params === null || Object.keys(params).length === 0 ? {} : { params }),
      ...(stranger.trim() === '' ? {} : { accept_unknown_laptop: stranger }),
      ...(bundled.trim() === '' ? {} : { use_bundle_runbook: bundled }),
    });
    go({ screen: 'run', run: taken.run });
  });
  const missing = firstMissing(
    [who !== '', TAKE_OVER.needOperator],
    [operator.person === '' || operator.present, FORM.needPassphrase],
    [reason, FORM.needReason],
    [known || stranger.trim() !== '', TAKE_OVER.needTrust],
    [same || bundled.trim() !== '', TAKE_OVER.needRunbook],
    [params !== null, TAKE_OVER.valueFormat],
  );
  return (
    <FormDialog {...TAKE_OVER.dialog} wide onClose={onClose} id={`takeover ${run}`} missing={missing} submit={take}>
      <div className="start">
        <p>
          {TAKE_OVER.introduction(
            <b className="med">{summary === null ? run : summary.title}</b>,
            <span className="mono s12">{device}</span>,
          )}
        </p>
        <Notice tone="amber">{TAKE_OVER.warning}</Notice>
        <OperatorFields operator={operator} people={operators} required={live} />
        {!live && operator.person === '' && (
          <TextField label={TAKE_OVER.whoTakesOver} value={name} onChange={setName} />
        )}
        <TextArea {...TAKE_OVER.reason} rows={2} value={reason} onChange={setReason} />
        {!known && <TextField label={TAKE_OVER.whyTrust} value={stranger} onChange={setStranger} />}
        {!same && <TextField label={TAKE_OVER.whyRunbook} value={bundled} onChange={setBundled} />}
        <TextArea {...TAKE_OVER.values} rows={2} mono value={text} onChange={setText} />
      </div>
    </FormDialog>
  );
}
