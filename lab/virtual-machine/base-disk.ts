import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { run } from '../command.ts';
import { withLock } from '../lock.ts';
import type { Progress } from '../progress.ts';
import { ensureMachineRoot, runInRoot } from '../roots.ts';
import { cacheDirectory, freshPartialPath, writeAtomically } from '../state.ts';
import { qemuCommand } from './qemu.ts';

/** The name under which QEMU hands a machine the tar archive of its own files. */
export const ownFilesName = 'opt/lab/files';

/** Runs in the initramfs, and does the installer's last step once: it writes the machine's name, address and keys to the disk. */
const installOwnFilesScript = `#!/bin/sh -e
[ "$1" != prereqs ] || exit 0
archive=/sys/firmware/qemu_fw_cfg/by_name/${ownFilesName}/raw
[ -e $archive ] && [ ! -e "$rootmnt/etc/hostname" ] || exit 0
mount -o remount,rw /dev/vda "$rootmnt"
chroot "$rootmnt" /bin/sh -ec '
  tar -x --no-overwrite-dir -C /
  chown -R cke: /home/cke
  ln -s /usr/local/share/ca-certificates/cke-lab.crt /etc/ssl/certs/cke-lab.pem
  cat /etc/ssl/certs/cke-lab.pem >>/etc/ssl/certs/ca-certificates.crt' <$archive
mount -o remount,ro /dev/vda "$rootmnt"
`;

const files = {
  'etc/fstab': '/dev/vda / ext4 errors=remount-ro 0 1\n/swapfile none swap sw 0 0\n',
  'etc/sudoers.d/cke': 'cke ALL=(ALL) NOPASSWD: ALL\n',
  'etc/initramfs-tools/modules': 'virtio_blk\next4\ncrc32c\nqemu_fw_cfg\n',
  'etc/initramfs-tools/scripts/local-bottom/lab': installOwnFilesScript,
  // The mirror's copy of a Release file may be older than the week for which it is valid.
  'etc/apt/apt.conf.d/90lab': 'Acquire::Check-Valid-Until "false";\n',
};

const commands = [
  "useradd --create-home --shell /bin/bash --password '*' cke",
  'chmod 755 /etc/initramfs-tools/scripts/local-bottom/lab',
  'FSTYPE=ext4 mkinitramfs -o /lab-initrd.img "$(ls /lib/modules)"',
  'apt-get update -qq',
  String.raw`sed -i -E 's,^deb \S+/(debian\S*) ,deb http://deb.debian.org/\1 ,' /etc/apt/sources.list`,
  'ln -sf ../run/systemd/resolve/stub-resolv.conf /etc/resolv.conf',
  // mke2fs would turn blocks of zeros into holes, and swapon refuses a file with holes.
  'yes | head -c 128M >/swapfile && chmod 600 /swapfile && mkswap -q /swapfile',
  // At a random moment, these would take apt's lock or minutes of the only CPU.
  'systemctl --quiet mask apt-daily.timer apt-daily-upgrade.timer e2scrub_all.timer e2scrub_reap.service fstrim.timer',
  'rm -f /etc/hostname /etc/ssh/ssh_host_* /etc/dpkg/dpkg.cfg.d/99mmdebstrap',
];

/** Boots as far as the basic system, and powers off. That compiles AppArmor's profiles for this kernel, which no chroot can do. */
const firstBoot = ['systemd.run=/bin/true', 'systemd.run_success_action=poweroff', 'panic=-1'];

/**
 * Returns the directory with the disk (`disk.raw`), kernel (`vmlinuz`) and initramfs (`initrd.img`) that all virtual machines share. It is
 * built when a lab first needs it, and never modified afterwards.
 */
export async function ensureBaseDisk(progress: Progress): Promise<string> {
  const root = await ensureMachineRoot(progress);
  const recipe = JSON.stringify({ root: basename(root), files, commands, firstBoot });
  const base = join(cacheDirectory(), 'disks', createHash('sha256').update(recipe).digest('hex').slice(0, 12));
  await withLock(`${base}.lock`, progress, async () => {
    if (existsSync(base)) return;
    const partial = freshPartialPath(base);
    await progress.phase('making the disk of virtual machines', (detail) => build(root, partial, detail));
    renameSync(partial, base);
  });
  return base;
}

async function build(debianRoot: string, base: string, detail: (text: string) => void): Promise<void> {
  const [root, disk] = [join(base, 'root'), join(base, 'disk.raw')];
  mkdirSync(base);
  await run('cp', ['-a', debianRoot, root]);
  for (const [path, text] of Object.entries(files)) writeAtomically(join(root, path), text);
  rmSync(join(root, 'etc/resolv.conf'));
  copyFileSync('/etc/resolv.conf', join(root, 'etc/resolv.conf'));
  await runInRoot(root, commands, detail);
  renameSync(join(root, 'lab-initrd.img'), join(base, 'initrd.img'));
  copyFileSync(join(root, 'vmlinuz'), join(base, 'vmlinuz'));
  await run('mke2fs', ['-q', '-t', 'ext4', '-E', 'lazy_itable_init=0', '-d', root, disk, '20G']);
  rmSync(root, { recursive: true });
  detail('the first boot');
  const qemu = qemuCommand({ base, disk: { file: disk, format: 'raw' }, kernelArguments: firstBoot });
  await run('timeout', ['30m', 'setpriv', '--pdeathsig', 'KILL', ...qemu, '-no-reboot']);
}
