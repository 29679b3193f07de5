import { join } from 'node:path';
import { ensureProgramsInstalled } from '../requirements.ts';
import type { Progress } from '../progress.ts';

/** Installs the packages that the host needs only for virtual machines. */
export function ensureQemuInstalled(progress: Progress): Promise<void> {
  return ensureProgramsInstalled(progress, {
    'qemu-system-x86_64': 'qemu-system-x86',
    'qemu-img': 'qemu-utils',
    mke2fs: 'e2fsprogs',
    ssh: 'openssh-client',
  });
}

interface QemuOptions {
  /** The directory of the base disk, which also holds the kernel and the initramfs. */
  readonly base: string;
  readonly disk: { readonly file: string; readonly format: 'raw' | 'qcow2' };
  readonly kernelArguments?: readonly string[];
}

/** The command line of a machine without a network. Its console is on standard output. */
export function qemuCommand({ base, disk, kernelArguments = [] }: QemuOptions): [string, ...string[]] {
  const kernel = 'root=/dev/vda ro console=ttyS0 quiet systemd.show_status=yes';
  // Hardening and self-tests cost time under emulation. With random addresses, a program takes 40 % longer to start.
  const forSpeed = 'mitigations=off norandmaps init_on_alloc=0 cryptomgr.notests 8250.nr_uarts=1';
  const flags = [
    // Software emulation works on every host. Nehalem has no AES or AVX instructions, which are slower to emulate than plain code.
    '-accel tcg,tb-size=512 -machine q35,sata=off,smbus=off -cpu Nehalem -smp 1 -m 3072'.split(' '),
    '-nodefaults -display none -serial stdio -device virtio-rng-pci'.split(' '),
    ['-kernel', join(base, 'vmlinuz'), '-initrd', join(base, 'initrd.img')],
    ['-append', [kernel, forSpeed, ...kernelArguments].join(' ')],
    ['-drive', `file=${optionValue(disk.file)},format=${disk.format},if=virtio,cache=unsafe`],
  ];
  return ['qemu-system-x86_64', ...flags.flat()];
}

/** Escapes a value in one of QEMU's comma-separated options. */
export const optionValue = (text: string): string => text.replaceAll(',', ',,');
