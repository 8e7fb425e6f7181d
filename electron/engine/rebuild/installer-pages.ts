/** Recognises the setup pages that applications show when their database is empty. A baseline makes this unnecessary. */
import { APPLICATIONS } from '../applications/catalogue.ts';

/** A title such as "Installation - Gitea" or "WordPress › Installation", but not "Installation guide". */
const TITLE =
  /(?:^|[›»|:–—-] |&rsaquo; )(?:install(?:ation|er)?|setup|setup wizard|initial (?:setup|configuration))(?: [›»|:–—-]|$)/iu;

export function isInstallerPage(html: string): boolean {
  const heading = /<title[^>]*>([^<]{1,300})</iu.exec(html)?.[1]?.trim() ?? '';
  return TITLE.test(heading) || APPLICATIONS.some(({ installer_page: sign }) => sign?.test(html));
}
