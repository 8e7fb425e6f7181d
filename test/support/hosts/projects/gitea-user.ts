/** What a user does in a Gitea, whether it runs in a container or as a service. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HostLab } from '../host-lab.ts';
import { ATTACHMENT, type Browser, UNTIL_UP, USER } from './project.ts';

export const GITEA_SECRET_KEY = 'made-up-secret-key-of-gitea-5d1c9e7b3a';
/** The name of a public repository, which `/explore/repos` lists without a login. */
const PUBLIC_REPOSITORY = 'handbook';
export const CREATE_USER = `admin user create --username ${USER.name} --password ${USER.password} --email ${USER.name}@example.com --must-change-password=false`;

export const waitForGitea = (browse: Browser): Promise<string> => browse('/api/healthz', ...UNTIL_UP);

/** Creates a private repository with an issue, an attachment, and two values that are encrypted with `SECRET_KEY`. */
export async function fillGitea(lab: HostLab, browse: Browser): Promise<void> {
  const api = (path: string, ...options: string[]) =>
    browse(`/api/v1/${path}`, '--user', `${USER.name}:${USER.password}`, ...options);
  const json = (value: object): string[] => ['--json', JSON.stringify(value)];
  const repository = `repos/${USER.name}/plans`;
  const file = join(lab.folder, 'invoice.txt');
  writeFileSync(file, ATTACHMENT);
  await api('user/repos', ...json({ name: PUBLIC_REPOSITORY }));
  await api('user/repos', ...json({ name: 'plans', private: true, auto_init: true }));
  await api(`${repository}/issues`, ...json({ title: 'Pay the invoice' }));
  await api(`${repository}/issues/1/assets`, '--form', `attachment=@${file}`);
  await api(`${repository}/actions/secrets/DEPLOY_TOKEN`, '--request', 'PUT', ...json({ data: 'made-up-token' }));
  const config = { url: 'https://ci.example.com/hook', content_type: 'json' };
  const hook = { type: 'gitea', active: false, authorization_header: 'Bearer made-up-token', config };
  await api(`${repository}/hooks`, ...json(hook));
}

/** Logs in through the web form, and follows the link in the private issue. */
export async function openGiteaAttachment(browse: Browser): Promise<string> {
  const token = /name="_csrf" value="([^"]*)"/u.exec(await browse('/user/login'))?.[1] ?? '';
  await browse('/user/login', '--data', `_csrf=${token}&user_name=${USER.name}&password=${USER.password}`);
  const link = /\/attachments\/[\da-f-]{36}/u.exec(await browse(`/${USER.name}/plans/issues/1`))?.[0];
  if (link === undefined) throw new Error('The issue has no attachment.');
  return browse(link);
}
