import type { StepView } from '../../../../electron/contract/run.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { EXPECTATIONS } from './texts.ts';

/** Truncates text to a few lines. The full text is in the tooltip and in the report. */
function TruncatedText({ text }: { text: string }) {
  return (
    <span className="few-lines" title={text}>
      {text}
    </span>
  );
}

const UNDECIDED: ReadonlySet<StepView['state']> = new Set(['pending', 'waiting', 'running']);

/** Lists a step's assertions, with failed ones first and in bold. Before evaluation, it lists the expected results. */
export function Assertions({ step }: { step: Pick<StepView, 'assertions' | 'unjudged' | 'expected' | 'state'> }) {
  if (step.assertions.length === 0 && step.expected.length === 0) return null;
  const judged = [...step.assertions].sort((a, b) => Number(a.ok) - Number(b.ok));
  return (
    <table className="asserts">
      <thead>
        <tr>
          <th>
            <span className="sr">{EXPECTATIONS.state}</span>
          </th>
          <th colSpan={judged.length === 0 ? 2 : 1}>{EXPECTATIONS.doneWhen}</th>
          {judged.length > 0 && <th>{EXPECTATIONS.expected}</th>}
          <th>{EXPECTATIONS.measured}</th>
        </tr>
      </thead>
      <tbody>
        {judged.map((assertion, index) => (
          <tr key={index} className={assertion.ok ? 't2' : undefined}>
            <td>
              <Glyph tone={assertion.ok ? 'green' : 'red'} />
              <span className="sr">{EXPECTATIONS.verdict(assertion.ok)}</span>
            </td>
            <td className={assertion.ok ? undefined : 'semi'}>
              <TruncatedText text={assertion.title ?? EXPECTATIONS.expectedResult} />
            </td>
            <td>
              <TruncatedText text={assertion.expected} />
            </td>
            <td className={assertion.ok ? undefined : 'semi tx c-red'}>
              <TruncatedText text={assertion.actual} />
            </td>
          </tr>
        ))}
        {(judged.length > 0 ? step.unjudged : step.expected)?.map((expected, index) => (
          <tr key={`open ${index}`}>
            <td>
              <Glyph shape="pending" />
              <span className="sr">{judged.length > 0 ? EXPECTATIONS.notChecked : EXPECTATIONS.notCheckedYet}</span>
            </td>
            <td colSpan={2}>{expected}</td>
            <td className="t3">
              {judged.length > 0 ? EXPECTATIONS.doneManually : EXPECTATIONS.notMeasured(UNDECIDED.has(step.state))}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
