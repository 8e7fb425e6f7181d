/**
 * All that a server's snapshot leaves out by name. A path includes what is below it. `*` stands for a part of a name,
 * `**` for any folders, and `{a,b}` for either.
 */

/** The folders themselves come back, because services expect them. */
export const NOT_NEEDED = [
  '/{tmp,run,snap,.snapshots}',
  '/var/{cache/debconf/*-old,backups,cache,crash,log,tmp}',
  '/var/lib/{apt/lists,apt/periodic,command-not-found,logrotate,mlocate,plocate,snapd,update-notifier}',
  '/var/lib/systemd/{catalog,coredump,pstore,timers,timesync}',
  '/var/lib/dpkg/{available*,diversions*,info,lock*,status*,updates,triggers/Lock,triggers/Unincorp,*-old}',
  '/etc/{ld.so.cache,.pwd.lock,*-}',
  '/{root,home/*}/{.cache,.npm}',
  '**/{__pycache__,lost+found}',
  // What a rebuild leaves behind.
  '/var/lib/blackstart-{jobs,kept,server}',
  '/etc**/{blackstart-paused.conf,*blackstart-recovery*,.blackstart-paused-*}',
  '**/*.blackstart-{before_*,new_*,stage}',
];

/** The new server keeps its own. */
export const OWN_PATHS = [
  '/{boot,dev,efi,proc,sys,initrd.img*,vmlinuz*}',
  '/{lib,usr/lib}/{firmware,modules}',
  '/etc/{default/grub*,grub.d,initramfs-tools/conf.d,kernel/cmdline}',
  '/etc/{adjtime,crypttab,fstab,iscsi,lvm,mdadm,mtab,multipath*,nvme,zfs}',
  '/etc/{netplan,network/interfaces*,NetworkManager,resolv.conf,systemd/network,udev/rules.d/*-net.rules}',
  '/etc/{cloud,machine-id,ssh/ssh_host_*,waagent.conf}',
  '/var/lib/{amazon,cloud,dbus,dhcpcd,dhcp/dhclient*,grub,initramfs-tools,NetworkManager,shim-signed,waagent}',
  '/var/lib/systemd/random-seed',
];

export const AGENTS = [
  '{amazon-*,cloud-*,do-agent,droplet-agent,ec2-*,google-{compute,guest,osconfig,oslogin}*,hc-*,hv-*,hyperv-*}',
  '{open-vm-tools*,oracle-cloud-agent*,qemu-guest-agent,vgauth,vmtoolsd,waagent,walinuxagent}',
];

/** The parts of one kernel release. A package that requires one of them is the server's own too. */
export const KERNEL_RELEASE_PACKAGES = ['linux-*.*.*{-,+}*'];

export const OWN_PACKAGES = [
  ...KERNEL_RELEASE_PACKAGES,
  'linux-{image,headers,modules,tools,cloud-tools,firmware,generic,virtual,aws,azure,gcp,kvm,oracle}*',
  '{grub*,shim-*,systemd-boot*,firmware-*,*-microcode,*initramfs*,dracut*}',
  '{ifupdown*,netplan*,network-manager*,openresolv,resolvconf,systemd-resolved}',
  ...AGENTS,
];

/** Without their suffix. The new server decides whether they are enabled, and a rebuild never starts or stops them. */
export const OWN_UNITS = [
  '{systemd-*,dbus*,*getty*,user@*,user-runtime-dir@*,ssh,ssh@*,sshd,console-setup,keyboard-setup,blackstart-recovery*}',
  '{dhcpcd*,ifup*,netplan*,networkd-*,networking,NetworkManager*,resolvconf*,wpa_supplicant*}',
  '{blk-availability,dm-event,grub*,iscsid,lvm2*,mdmonitor*,multipathd,open-iscsi,zfs*,snap-*,snap.*}',
  ...AGENTS,
];

/** The snaps that Ubuntu's server images have. */
export const OWN_SNAPS = ['{bare,core*,lxd,snapd}', ...AGENTS];
