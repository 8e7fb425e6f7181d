/** Shows the summary of a period against the controls. */
import { ReportPage } from '../../app/ReportPage.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { PrimaryButton } from '../../components/Buttons.tsx';
import { useEngine, useQuery } from '../../engine-context.ts';
import '../audit-log/audit-log.css';
import { SUMMARY } from './texts.ts';

export function SummaryScreen({ route: { period } }: ScreenProps<'summary'>) {
  const { client } = useEngine();
  const page = useQuery('summary.html', period);
  const { result } = page;
  return (
    <ReportPage
      title={result === null ? null : SUMMARY.title(result.from, result.to)}
      name={`summary-${result?.from ?? ''}-to-${result?.to ?? ''}`}
      report={page}
      formats={SUMMARY.formats}
      write={(format, path) => client.call('summary.write', { period, format, path })}
      primary={<PrimaryButton id="back to reports" label={SUMMARY.back} to={{ screen: 'reports' }} />}
    />
  );
}
