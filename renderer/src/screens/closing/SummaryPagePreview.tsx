/** Live preview of the report's first page, based on the current form values. */
import type { OutagePage } from '../../../../electron/contract/outage-words.ts';
import { Flag } from '../../components/StatusLabels.tsx';
import { CLOSING } from './texts.ts';

export function SummaryPagePreview({ page: { headline, figures, sections } }: { page: OutagePage }) {
  return (
    <aside className="card boss-page" aria-label={CLOSING.page}>
      <p className="label">{CLOSING.page}</p>
      <h2>{headline}</h2>
      <div className="figures">
        {figures.map(({ label, value, judgement, met }) => (
          <div key={label}>
            <div className="s12 t2">{label}</div>
            <div className="figure">{value}</div>
            <Flag tone={met === null ? 'grey' : met ? 'green' : 'red'}>{judgement}</Flag>
          </div>
        ))}
      </div>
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
