# The product's package. scripts/make-package.mjs adds what depends on the machine: runtime and staged folder.
appId: app.blackstart.console
productName: Blackstart
copyright: Copyright © The Blackstart authors
directories:
  buildResources: assets
npmRebuild: false
nodeGypRebuild: false
publish: null
asar: true
artifactName: blackstart-${version}-${os}-${arch}.${ext}
# What a plain Node reads (engine, command line, native modules, runbooks) is beside the archive, in resources/program.
files:
  - "**/*"
electronLanguages:
  - en-US
# What the executable can be turned into from outside: nothing. Cookies need no key: the session lives in memory.
electronFuses:
  runAsNode: false
  enableNodeOptionsEnvironmentVariable: false
  enableNodeCliInspectArguments: false
  enableCookieEncryption: false
  enableEmbeddedAsarIntegrityValidation: true
  onlyLoadAppFromAsar: true
  loadBrowserProcessSpecificV8Snapshot: false
  grantFileProtocolExtraPrivileges: false
  # Flipping a fuse breaks the signature, and Apple Silicon starts nothing without one.
  resetAdHocDarwinSignature: true
linux:
  category: Utility
  executableName: blackstart
  icon: icon.png
  maintainer: The Blackstart authors
  synopsis: The offline recovery console
  # The .deb is made by scripts/linux-package.ts.
  target:
    - dir
    - rpm
    - AppImage
rpm:
  depends: [gtk3, nss, alsa-lib, mesa-libgbm, libXScrnSaver, at-spi2-atk, libdrm, libX11-xcb]
  # Build ids would clash with those of other Electron programs.
  fpm: ['--rpm-rpmbuild-define=_build_id_links none']
mac:
  category: public.app-category.utilities
  icon: icon.png
  hardenedRuntime: true
  target:
    - dmg
win:
  icon: icon.png
  target:
    - nsis
