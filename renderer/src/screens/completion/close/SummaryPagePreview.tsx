/** Live preview of the report's first page, based on the current form values. */
import type { OutageFigure, IncidentPage } from '../../../../../electron/contract/outage-words.ts';
import { Flag } from '../../../components/StatusLabels.tsx';
import { Table } from '../../../components/Table.tsx';
import { CLOSING } from './texts.ts';

function Judgement({ met, judgement }: OutageFigure) {
  return <Flag tone={met === null ? 'grey' : met ? 'green' : 'red'}>{judgement}</Flag>;
}

export function SummaryPagePreview({ page: { headline, figures, systems, sections } }: { page: IncidentPage }) {
  return (
    <aside className="card boss-page" aria-label={CLOSING.page}>
      <p className="label">{CLOSING.page}</p>
      <h2>{headline}</h2>
      <div className="figures">
        {figures.map((figure) => (
          <div key={figure.label}>
            <div className="s12 t2">{figure.label}</div>
            <div className="figure">{figure.value}</div>
            <Judgement {...figure} />
          </div>
        ))}
      </div>
      {systems.length > 0 && (
        <Table columns={CLOSING.columns}>
          {systems.map(({ name, status, downtime, loss }) => (
            <tr key={name}>
              <td>
                <div className="med">{name}</div>
                <div className="s12 t2">{status}</div>
              </td>
              {[downtime, loss].map((figure) => (
                <td key={figure.label}>
                  <div>{figure.value}</div>
                  <Judgement {...figure} />
                </td>
              ))}
            </tr>
          ))}
        </Table>
      )}
      {sections.map(({ title, paragraphs }) => (
        <section key={title}>
          <h3>{title}</h3>
          {paragraphs.map((text, index) => (
            <p key={index}>{text}</p>
          ))}
        </section>
      ))}
    </aside>
  );
}
