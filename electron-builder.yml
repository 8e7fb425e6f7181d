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
# What a plain Node reads (engine, command line, native modules, runbooks, manual) is beside the archive, in
# resources/program.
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
  # The .deb and the .rpm are made by scripts/linux-package.ts.
  target:
    - dir
    - AppImage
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
nsis:
  # The helper is for automatic updates, which Blackstart does not have. It would be added after the folder is signed.
  packElevateHelper: false
