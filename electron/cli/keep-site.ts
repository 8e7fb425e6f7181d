/** `rehearse --keep`: shows the rebuilt site after the run, until the user closes it. */
import { createHash, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeError } from '../contract/errors.ts';
import type { ExitStatus } from '../contract/exit-codes.ts';
import { shellWord } from '../contract/quoting.ts';
import type { Runbook } from '../contract/runbook.ts';
import { createTemporaryFolder, removeAfter } from '../engine/base/tool/temporary-folder.ts';
import type { DataFolder } from '../engine/data-folder/open/open-data-folder.ts';
import { explainMissingSite, keepSites, requireSite } from '../engine/features/rebuilt-site/keep-sites.ts';
import type { RebuiltSite } from '../engine/features/rebuilt-site/rebuilt-site.ts';
import { interruptible, STOP_SIGNALS } from './interruptible.ts';
import type { Session } from './session.ts';

/**
 * @param folder Must be shared, so that it is only locked during the run.
 * @returns The exit status of the run.
 */
export async function rehearseAndKeep(
  session: Session,
  folder: DataFolder,
  runbook: Runbook,
  rehearse: () => Promise<ExitStatus>,
): Promise<ExitStatus> {
  requireSite(folder, runbook);
  const sites: RebuiltSite[] = [];
  keepSites(folder, (site) => {
    sites.push(site);
    session.keep({ close: () => site.remove().catch(() => undefined) });
  });
  const unlock = folder.journal.lock.hold('command');
  const status = await rehearse().finally(unlock);
  const [site] = sites;
  if (site === undefined) {
    session.terminal.progress(explainMissingSite(folder.runs.view('last')));
    return status;
  }
  await interruptible(STOP_SIGNALS, async (signal) => {
    await showSite(session, site, once(signal, 'abort'));
    await site.remove();
  });
  session.terminal.progress('Removed the rebuilt site and its data.');
  return status;
}

async function showSite(session: Session, site: RebuiltSite, interrupted: Promise<unknown>): Promise<void> {
  const { terminal, dataDir } = session;
  terminal.progress('', `The rebuilt site is running: ${site.urls.join(', ')}`);
  const viewer = await site.openViewer().catch((thrown: unknown) => terminal.progress(describeError(thrown)));
  if (viewer !== undefined) {
    terminal.progress(
      'Its window can only reach the rehearsal. To remove the site, close that window or press Ctrl-C.',
    );
    await Promise.race([viewer.ended, interrupted]);
    return;
  }
  await removeAfter(createTemporaryFolder(join(dataDir, 'scratch')), async (privateFolder) => {
    terminal.progress(...(await offerProxy(site, privateFolder)));
    await interrupted;
  });
}

/** Returns the instructions. The password is only in a file, because other users can read a command's arguments. */
async function offerProxy(site: RebuiltSite, privateFolder: string): Promise<string[]> {
  const { port, user, password, certificate } = await site.openProxy();
  const proxy = `http://127.0.0.1:${port}`;
  const publicKey = new X509Certificate(certificate).publicKey.export({ type: 'spki', format: 'der' });
  const pin = createHash('sha256').update(publicKey).digest('base64');
  const config = join(privateFolder, 'curlrc');
  const settings = [
    `proxy = "${proxy}"`,
    `proxy-user = "${user}:${password}"`,
    'insecure',
    `pinnedpubkey = "sha256//${pin}"`,
  ];
  writeFileSync(config, `${settings.join('\n')}\n`, { mode: 0o600 });
  // The command must not reach production if NO_PROXY is set, or once the file is gone.
  const curl = ['curl', '--proxy', proxy, '--noproxy', '', '--config', config, site.urls[0]];
  const browser = [
    `--proxy-server=${proxy}`,
    '--proxy-bypass-list=<-loopback>',
    `--ignore-certificate-errors-spki-list=${pin}`,
    site.urls[0],
  ];
  return [
    'Use this proxy, which sends every request to the rehearsal. Without it, the same address reaches production.',
    `  ${curl.map((word) => shellWord(word)).join(' ')}`,
    `  chromium --incognito --user-data-dir="$(mktemp -d)" ${browser.map((word) => shellWord(word)).join(' ')}`,
    `The proxy's user and password are in that curlrc. From another machine, first run: ssh -L ${port}:127.0.0.1:${port} HOST`,
    'The application has no network. Your own browser is not confined: a page can bypass the proxy, for example with WebRTC.',
    'To remove the site, press Ctrl-C.',
  ];
}
