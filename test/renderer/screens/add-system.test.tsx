import { expect, it } from 'vitest';
import {
  type AddSettings,
  describeCopy,
  describeFindings,
  describeSavedCredentials,
  WITHOUT_SANDBOX,
  withProviderSnapshot,
} from '../../../electron/contract/add-system.ts';
import { BackupLocation } from '../../../renderer/src/screens/add-system/BackupLocation.tsx';
import { SettingsCard } from '../../../renderer/src/screens/add-system/SettingsCard.tsx';
import { SETTINGS } from '../../../renderer/src/screens/add-system/texts.ts';
import { DataCard } from '../../../renderer/src/screens/add-system/DataCard.tsx';
import { ACCESS } from '../../../renderer/src/screens/restore-test/texts.ts';
import { sampleProposal } from '../../support/sample-proposal.ts';
import { markupOf, textOf } from '../../support/static-screen.tsx';

const nothing = (): undefined => undefined;
const proposal = sampleProposal();
const token = { source: { current: null }, onPresence: nothing };

it('shows only the fields of the selected health check, and names what else terminates TLS', () => {
  const tls = { ends: 'on-server' as const, listeners: [{ port: 443, owner: 'nginx' }] };
  const shown = (changed: Partial<AddSettings>): string => {
    const props = { proposal: { ...proposal, tls }, settings: { ...proposal.settings, ...changed } };
    return textOf(<SettingsCard {...props} edit={nothing} kubeconfig="" token={token} />);
  };
  expect(shown({})).toContain('terminates TLS on port 443 (nginx)');
  expect(shown({ check: 'none' })).not.toContain(SETTINGS.text);
  expect(shown({})).not.toContain(SETTINGS.token.label);
  expect(shown({ auth: { user: 'kim' } })).toContain(SETTINGS.token.label);
  expect(shown({ check: 'query' })).toContain(SETTINGS.query.hint);
});

it('offers the proposed checks from a client, without the deselected one', () => {
  const props = {
    proposal: { ...proposal, client_checks: ['SMTP answers', 'IMAP answers'] },
    settings: { ...proposal.settings, without_checks: ['IMAP answers'] },
  };
  const markup = markupOf(<SettingsCard {...props} edit={nothing} kubeconfig="" token={token} />);
  expect(markup).toMatch(/checked=""\/><span>SMTP answers.*"checkbox"\/><span>IMAP answers/u);
});

it('promises no rehearsal of a namespace without a sandbox, and offers one only for a namespace', () => {
  const shown = (changed: Partial<AddSettings>, source = proposal.source): string => {
    const props = { proposal: { ...proposal, source }, settings: { ...proposal.settings, ...changed } };
    return textOf(<SettingsCard {...props} edit={nothing} kubeconfig="" token={token} />);
  };
  expect(shown({})).toContain(WITHOUT_SANDBOX);
  expect(shown({})).not.toContain(SETTINGS.registry.label);
  expect(shown({ sandbox: 'test' })).toContain(`test ${SETTINGS.sandboxHint} ${SETTINGS.registry.label}`);
  expect(shown({}, 'compose')).not.toContain(SETTINGS.sandbox);
});

it('asks for the settings of an object store as soon as the location is an S3 URL', () => {
  const shown = (at: string): string =>
    textOf(<BackupLocation location={{ source: { at }, field: () => ({ value: '', onChange: nothing }) }} />);
  for (const { label } of [ACCESS.endpoint, ACCESS.credentials, ACCESS.ca]) {
    expect(shown('s3://backups')).toContain(label);
    expect(shown('/mnt/nas')).not.toContain(label);
  }
});

it('says what is read, copied and saved', () => {
  const { settings } = proposal;
  expect(describeFindings(proposal, settings).detail).toContain('in context prod. Nothing in the cluster');
  expect(describeCopy(proposal, settings)).toMatchObject({
    amount: 'A snapshot',
    what: expect.stringMatching(/^2 images/u),
  });
  expect(describeSavedCredentials(proposal, settings)).toContain('passphrase and storage credentials');
  expect(describeSavedCredentials(proposal, { ...settings, covers: {} })).toBeNull();
});

it("shows the login of an outside database, and a provider's snapshot as not verified", () => {
  const server = { host: 'db.example.com', logins: { dump: 'ssh://root@db.example.com', snapshot: 'app' } };
  const data = proposal.data.slice(0, 1).map((item) => ({ ...item, server }));
  const shown = (settings: AddSettings): string =>
    textOf(<DataCard proposal={{ ...proposal, data }} settings={settings} edit={nothing} onData={nothing} />);
  expect(shown(proposal.settings)).toContain('over SSH as root@db.example.com, which is a guess');
  const named = withProviderSnapshot(proposal.settings, data[0]?.id ?? '', server.host, 'rds:shop-*');
  expect(shown(named)).toMatch(/Snapshot rds:shop-\* ?Not verified.*connects to db.example.com as app/u);
});
