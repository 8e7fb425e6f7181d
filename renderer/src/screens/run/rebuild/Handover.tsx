/** The DNS records and the kept items of a new site. */
import { useState, useEffect, useEffectEvent } from 'react';
import {
  DNS_TEXTS,
  isNameRecord,
  KEPT_TEXTS,
  type NameRecord,
  type SiteHandover,
} from '../../../../../electron/contract/rebuild.ts';
import { Card } from '../../../components/Card.tsx';
import { CopyButton } from '../../../components/CopyButton.tsx';
import { Table } from '../../../components/Table.tsx';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { PreviewSite } from '../../../components/RebuiltSite.tsx';
import { Flag } from '../../../components/StatusLabels.tsx';
import { useQuery } from '../../../engine-context.ts';
import { formatDnsRecords } from './rebuild-facts.ts';
import { HANDOVER } from './texts.ts';
import './rebuild.css';
import { listDnsCommands } from '../../../../../electron/contract/handover-lists.ts';

/** An application comes after its proxy, and knows the address of its site best. */
function Preview({ runs, name }: { runs: readonly RunView[]; name: string }) {
  const owner = runs.findLast(({ rebuild }) => rebuild?.handover?.dns.some((record) => record.name === name));
  return owner !== undefined && !name.startsWith('*') && <PreviewSite run={owner.id} name={name} />;
}

interface DnsRecordsProps {
  dns: SiteHandover['dns'];
  isPending: boolean;
  /** The runs that wait for their cutover. */
  runs?: readonly RunView[];
}

const ASK_EVERY_MS = 15_000;

/** Shows where a DNS record points now, while the operator changes it. */
function RecordState({ incident, record }: { incident: string; record: NameRecord }) {
  const { result, reload } = useQuery('incident.resolve-record', {
    id: incident,
    name: record.name,
    type: record.type,
  });
  const askAgain = useEffectEvent(reload);
  useEffect(() => {
    const timer = setInterval(() => askAgain(), ASK_EVERY_MS);
    return () => clearInterval(timer);
  }, []);
  if (result === null) return null;
  if (result.values.length === 0) return <span className="t2">{HANDOVER.noAnswer}</span>;
  const stale = result.values.filter((value) => value !== record.new);
  return stale.length === 0 ? (
    <Flag tone="green">{HANDOVER.switched}</Flag>
  ) : (
    <Flag tone="amber">{HANDOVER.still(stale)}</Flag>
  );
}

/** An IPv4 address is short enough for one line. */
const addressClass = (type: string): string => (type === 'A' ? 'mono nw' : 'mono');

export function DnsRecords({ dns, isPending, runs = [] }: DnsRecordsProps) {
  const incident = runs[0]?.incident?.id;
  const [isCopied, setCopied] = useState(false);
  const copy = dns.length > 0 && (
    <CopyButton text={formatDnsRecords(dns)} onCopied={() => setCopied(true)}>
      {isCopied ? HANDOVER.copied : HANDOVER.copyRecords}
    </CopyButton>
  );
  return (
    <Card className="dns-records" title={isPending ? HANDOVER.dnsToChange : HANDOVER.dns} action={copy}>
      {dns.length === 0 ? (
        <p className="body t2">{DNS_TEXTS.none}</p>
      ) : (
        <Table columns={incident === undefined ? DNS_TEXTS.columns : [...DNS_TEXTS.columns, HANDOVER.preview]}>
          {dns.map((record) => {
            const { name, type, old, new: now, server } = record;
            return (
              <tr key={`${name} ${type} ${old} ${now}`}>
                <td>
                  <div className="med">{name}</div>
                  {server !== undefined && <div className="t2">{HANDOVER.inServer(server)}</div>}
                  {incident !== undefined && server === undefined && isNameRecord(record) && (
                    <RecordState incident={incident} record={record} />
                  )}
                </td>
                <td className="t2 nw">{type}</td>
                <td className={old === '' ? 't2' : `${addressClass(type)} t2`}>{old || DNS_TEXTS.noOld}</td>
                <td className={now === '' ? 'med' : `${addressClass(type)} semi`}>{now || DNS_TEXTS.noNew}</td>
                {incident !== undefined && (
                  <td>{now !== '' && server === undefined && <Preview runs={runs} name={name} />}</td>
                )}
              </tr>
            );
          })}
        </Table>
      )}
    </Card>
  );
}

export function DnsCommands(handover: Pick<SiteHandover, 'dns_commands'>) {
  return listDnsCommands(handover).map(({ title, lines }) => (
    <details key={title} className="folded">
      <summary>{title}</summary>
      <div className="cmd" translate="no" tabIndex={0}>
        {lines.join('\n')}
      </div>
    </details>
  ));
}

export function KeptItems({ kept, title }: Pick<SiteHandover, 'kept'> & { title: string }) {
  if (kept === undefined) return null;
  return (
    <Card className="kept-items" title={title}>
      <Table columns={KEPT_TEXTS.columns}>
        {kept.map(({ original, copy }) => (
          <tr key={`${original} ${copy}`}>
            <td className="med">{original}</td>
            <td className="mono" translate="no">
              {copy}
            </td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}
