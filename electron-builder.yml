# How the app is packaged; docs/development/releasing.md says how to run it and what to fill in.
appId: io.raftyard.app
productName: Raftyard
copyright: MIT licence
executableName: raftyard
artifactName: ${name}-${version}-${os}-${arch}.${ext}

directories:
  output: release
  buildResources: assets

# What the app needs at run time, and nothing else. All packages are bundled into dist.
files:
  - package.json
  - LICENSE
  - dist/{main/bundled,preload,renderer}/**/*
  - assets/examples/**/*
  - assets/icons/linux/256x256.png
  - assets/range/**/*
  - "!dist/**/*.map"
  - "!dist/**/*.test.*"

asar: true
# Docker and the shell read these files, and neither sees into an archive.
asarUnpack:
  - assets/range/**/*
afterPack: scripts/lib/package-manuals.mjs
npmRebuild: false
removePackageScripts: true

# One entry for each fuse of docs/development/releasing.md; tests/packaging reads them back.
electronFuses:
  runAsNode: false
  enableCookieEncryption: true
  enableNodeOptionsEnvironmentVariable: false
  enableNodeCliInspectArguments: false
  enableEmbeddedAsarIntegrityValidation: true
  onlyLoadAppFromAsar: true
  loadBrowserProcessSpecificV8Snapshot: false
  grantFileProtocolExtraPrivileges: false
  resetAdHocDarwinSignature: true

fileAssociations:
  - ext: raftyard
    name: Raftyard topology
    description: Raftyard topology
    mimeType: application/vnd.raftyard+yaml
    role: Editor
    icon: icons/document

# The update feed is named when a release is made, by scripts/dist.mjs (RAFTYARD_UPDATE_URL or
# RAFTYARD_UPDATE_GITHUB): without one no feed is written into the package, and the app looks for no updates.
publish: null

extraMetadata:
  # What app.getName() says, and with it menus and the folder of the app's data.
  productName: Raftyard
  # deb and rpm want both; fill in the project's own.
  homepage: https://raftyard.example/
  author:
    name: Raftyard contributors
    email: contributors@raftyard.example
  # Window and menu entry find each other by this name, under Wayland too.
  desktopName: raftyard.desktop

linux:
  target:
    - AppImage
    - deb
    - rpm
    - tar.gz
  icon: icons/linux
  extraResources: &command
    - from: assets/packaging/raftyard
      to: bin/raftyard
  # Copied over electron-builder's own launcher when the AppImage is put together.
  extraFiles:
    - from: assets/packaging/linux/AppRun
      to: AppRun
  category: Development
  synopsis: Design, deploy and monitor HashiCorp Consul clusters
  description: Design, deploy, monitor and maintain HashiCorp Consul clusters on Docker hosts over SSH.
  maintainer: Raftyard contributors <contributors@raftyard.example>
  syncDesktopName: true
  desktop:
    entry:
      GenericName: Consul cluster designer
      GenericName[zh_CN]: Consul 集群设计工具
      Comment[zh_CN]: 设计 Consul 集群，通过 SSH 部署到 Docker 主机并实时监视
      Keywords: consul;cluster;docker;ssh;raft;
      StartupNotify: "true"
      StartupWMClass: raftyard

appImage:
  # Otherwise the desktop entry passes --no-sandbox, which the app refuses.
  executableArgs: []

# Packed by scripts/lib/deb.mjs.
deb:
  # A path for a document that is opened, not the file:// address that the default, %U, would give.
  executableArgs: ["%F"]
  afterInstall: assets/packaging/linux/after-install.sh
  afterRemove: assets/packaging/linux/after-remove.sh
  packageCategory: devel
  # electron-builder's list, and the sound and graphics libraries, which it forgets; Ubuntu 24.04 renamed some.
  depends:
    - libgtk-3-0 | libgtk-3-0t64
    - libnotify4
    - libnss3
    - libxss1
    - libxtst6
    - xdg-utils
    - libatspi2.0-0 | libatspi2.0-0t64
    - libuuid1
    - libsecret-1-0
    - libasound2 | libasound2t64
    - libgbm1
    # Loaded at run time, so ldd does not list it. Without it, the window exits with SIGTRAP and no message.
    - libx11-xcb1
  recommends:
    - bash-completion
    - openssh-client

rpm:
  executableArgs: ["%F"]
  afterInstall: assets/packaging/linux/after-install.sh
  afterRemove: assets/packaging/linux/after-remove.sh
  # The deb's libraries by their file names, because package names differ between distributions.
  depends:
    - libgtk-3.so.0()(64bit)
    - libnotify.so.4()(64bit)
    - libnss3.so()(64bit)
    - libXss.so.1()(64bit)
    - libXtst.so.6()(64bit)
    - xdg-utils
    - libatspi.so.0()(64bit)
    - libuuid.so.1()(64bit)
    - libsecret-1.so.0()(64bit)
    - libasound.so.2()(64bit)
    - libgbm.so.1()(64bit)
    - libX11-xcb.so.1()(64bit)

mac:
  target:
    - target: dmg
      arch: [x64, arm64]
    - target: zip
      arch: [x64, arm64]
  icon: icons/icon.icns
  extraResources: *command
  category: public.app-category.developer-tools
  darkModeSupport: true
  # Signing: CSC_LINK and CSC_KEY_PASSWORD, or a “Developer ID Application” identity in the keychain.
  # Notarisation: APPLE_API_KEY, APPLE_API_KEY_ID, APPLE_API_ISSUER. Neither is asked for where they are absent.
  hardenedRuntime: true
  gatekeeperAssess: false
  entitlements: assets/packaging/entitlements.mac.plist
  entitlementsInherit: assets/packaging/entitlements.mac.plist
  extendInfo:
    CFBundleLocalizations: [en, zh-Hans]
    # Hosts are in the local network more often than not; macOS 15 asks the person, and shows this.
    NSLocalNetworkUsageDescription: Raftyard connects to your Docker hosts over SSH.

dmg:
  sign: false

win:
  target:
    - target: nsis
      arch: [x64]
    - target: portable
      arch: [x64]
  icon: icons/icon.ico
  extraResources:
    - from: assets/packaging/windows/raftyard.cmd
      to: bin/raftyard.cmd
  # Signing: WIN_CSC_LINK and WIN_CSC_KEY_PASSWORD for a certificate file, or azureSignOptions here for
  # Azure Trusted Signing. Updates are accepted from this publisher only:
  # signtoolOptions:
  #   publisherName: <the certificate's common name>
  verifyUpdateCodeSignature: true

nsis:
  oneClick: false
  include: packaging/windows/installer.nsh
  perMachine: false
  allowToChangeInstallationDirectory: true
  deleteAppDataOnUninstall: false
  installerLanguages: [en_US, zh_CN]
  artifactName: ${name}-${version}-${os}-${arch}-setup.${ext}

portable:
  artifactName: ${name}-${version}-${os}-${arch}-portable.${ext}
