/** Recognises the setup pages that applications show, with status 200, when their database is empty. */

const SIGNS: readonly RegExp[] = [
  // WordPress
  /<body[^>]*class="[^"]*\bwp-core-ui\b[^"]*\blanguage-chooser|<form[^>]*id="setup"[^>]*action="(?:install\.php|setup-config\.php|\?step=1)/u,
  // Gitea and Forgejo
  /class="page-content install[ "]/u,
  // Nextcloud
  /<input[^>]*name="install"[^>]*value="true"/u,
  // MediaWiki
  /LocalSettings\.php not found/u,
];

/** A title such as "Installation - Gitea" or "WordPress › Installation", but not "Installation guide". */
const TITLE =
  /(?:^|[›»|:–—-] |&rsaquo; )(?:install(?:ation|er)?|setup|setup wizard|initial (?:setup|configuration))(?: [›»|:–—-]|$)/iu;

export function isInstallerPage(html: string): boolean {
  const heading = /<title[^>]*>([^<]{1,300})</iu.exec(html)?.[1]?.trim() ?? '';
  return TITLE.test(heading) || SIGNS.some((sign) => sign.test(html));
}
