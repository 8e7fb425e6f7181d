/** Recognises what a new host brings with it, or gets from its provider. A snapshot leaves it out. */

/** Each name also stands for those that continue with a hyphen, a dot or a digit. */
const NAMES = `accounts acpid amazon anacron apparmor apport apt atd auditd autovt avahi blk bluetooth chrony chronyd cloud cockpit
colord console container containerd cron crond cups dbus dhcpcd dm dnf do-agent docker dpkg droplet-agent e2scrub e2scrub_all e2scrub_reap
efibootmgr exim
fail2ban finalrd firewalld firmware fstrim fwupd gdm getty google grub grub2 gssproxy haveged hc-utils ifup ifupdown initramfs
irqbalance iscsi iscsid kdump kerneloops keyboard kmod libvirtd lightdm linux logrotate lvm lxc lxcfs lxd man mdadm mdmonitor
ModemManager motd multipathd netplan networkd networking NetworkManager nfs nftables nscd ntp ntpd ntpsec open-iscsi open-vm-tools
openssh packagekit podman polkit postfix qemu rc-local resolvconf rngd rpc rpcbind rsyslog rtkit sendmail serial-getty shim
smartd smartmontools snap snapd ssh sshd sssd sudo sysstat systemd tailscaled thermald tuned ubuntu udev udisks ufw
unattended-upgrades update-notifier upower user uuidd vgauth waagent walinuxagent wg-quick wpa_supplicant zfs`;
const OF_OS = new RegExp(`^(?:${NAMES.split(/\s+/u).join('|')})(?:$|[-.@\\d])`, 'u');

/** @param name A package, or a unit that a package owns. */
export const isPartOfOs = (name: string): boolean => OF_OS.test(name);

/** Installing these would give the new host the identity, the network or the logins of the old one. */
export const HOST_FILE =
  /^\/etc\/(?:(?:passwd|group|g?shadow|sub[ug]id)-?|fstab|crypttab|mtab|machine-id|hostname|hosts|resolv\.conf|nsswitch\.conf|os-release|localtime|timezone|profile|sudoers|ssh|pam\.d|network|netplan|systemd\/network|ssl\/certs\/ca-(?:certificates|bundle)\.crt|pki\/ca-trust|pki\/tls\/certs\/ca-bundle\.crt)(?:\/|$)|\/authorized_keys$/u;

/** cron would start these as soon as they are installed. */
export const CRON_FILE = /^\/(?:etc\/cron[^/]*|var\/spool\/cron)(?:\/|$)/u;

/** Nothing here survives a reboot, or belongs to a service. */
export const VOLATILE = /^\/(?:boot|dev|proc|run|sys|tmp|var\/(?:lock|run|tmp))(?:\/|$)/u;
