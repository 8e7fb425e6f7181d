name: MediaWiki
documentation: https://www.mediawiki.org/wiki/Manual:Contents
detect:
  images: [mediawiki]
port: 80
installer_page: LocalSettings\.php not found
