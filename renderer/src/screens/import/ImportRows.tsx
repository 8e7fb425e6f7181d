/** The rows of a document, each with one choice of what it becomes, and the sandbox values of its command. */
import {
  type ImportChoices,
  type ImportRow,
  ROLES_OF,
  ROW_ROLES,
  type RowRole,
} from '../../../../electron/contract/plan-import.ts';
import { Button } from '../../components/Buttons.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { Table } from '../../components/Table.tsx';
import { IMPORT } from './texts.ts';

interface Choosing {
  choices: ImportChoices;
  onChange(choices: ImportChoices): void;
}

function SandboxFields({ row, choices, onChange }: Choosing & { row: ImportRow }) {
  const point = (production: string, sandbox: string): void => {
    const others = choices.values.filter((one) => one.production !== production);
    onChange({ ...choices, values: [...others, { production, sandbox }] });
  };
  return (
    <>
      {row.values.map((value) => (
        <label key={value} className="sandbox-value">
          {IMPORT.inRehearsal.before} <code className="mono">{value}</code> {IMPORT.inRehearsal.after}
          <input
            className="input mono"
            spellCheck={false}
            maxLength={200}
            data-keys="text"
            value={choices.values.find(({ production }) => production === value)?.sandbox ?? ''}
            onChange={(event) => point(value, event.target.value)}
          />
        </label>
      ))}
      {row.words.length > 0 && (
        <select
          className="input other-value"
          aria-label={IMPORT.otherValueOf(row.id + 1)}
          value=""
          onChange={(event) => point(event.target.value, '')}
        >
          <option value="">{IMPORT.otherValue}</option>
          {row.words.map((word) => (
            <option key={word}>{word}</option>
          ))}
        </select>
      )}
    </>
  );
}

function Row({ row, choices, onChange }: Choosing & { row: ImportRow }) {
  const { id, kind, text, details, question } = row;
  const roles = ROLES_OF[kind];
  const choose = (role: RowRole | undefined): void =>
    role && onChange({ ...choices, roles: { ...choices.roles, [id]: role } });
  return (
    <tr className={`is-${kind}`}>
      <td className={kind === 'code' ? 'mono' : undefined}>{text}</td>
      <td>
        <select
          className="input"
          aria-label={IMPORT.becomes(id + 1)}
          value={choices.roles[id] ?? row.role}
          onChange={(event) => choose(roles[event.target.selectedIndex])}
        >
          {roles.map((role) => (
            <option key={role} value={role}>
              {ROW_ROLES[role]}
            </option>
          ))}
        </select>
      </td>
      <td>
        <div className="stack">
          {question !== null && (
            <div className="row">
              <Glyph tone="amber" />
              <span className="semi tx c-amber">{question}</span>
              <Button label={IMPORT.keepRow(id + 1)} onPress={() => choose(row.role)}>
                {IMPORT.keep}
              </Button>
            </div>
          )}
          <SandboxFields row={row} choices={choices} onChange={onChange} />
          {details.length > 0 && <p className="s12 t2">{details.join(' · ')}</p>}
        </div>
      </td>
    </tr>
  );
}

export function ImportRows({ rows, ...choosing }: Choosing & { rows: readonly ImportRow[] }) {
  return (
    <section className="card">
      <Table className="import-rows" columns={IMPORT.columns}>
        {rows.map((row) => (
          <Row key={row.id} row={row} {...choosing} />
        ))}
      </Table>
    </section>
  );
}
